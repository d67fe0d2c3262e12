//! A client at each node that keeps writing, and remembers what was acknowledged.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, RwLock};
use std::thread::{self, JoinHandle};

use simulator::ms;

use super::cluster::Cluster;
use crate::connect;
use crate::support::eventually;

pub struct Load {
    shared: Arc<Shared>,
    writers: Vec<JoinHandle<()>>,
}

#[derive(Default)]
struct Shared {
    is_over: AtomicBool,
    /// A writer holds this from its request until it has recorded the reply.
    writing: RwLock<()>,
    /// The keys, by the node that acknowledged them. Each key is also its own value.
    acknowledged: Vec<Mutex<Vec<String>>>,
}

impl Load {
    pub fn start(cluster: &Cluster) -> Load {
        let shared = Arc::new(Shared {
            acknowledged: cluster.ids().iter().map(|_| Mutex::default()).collect(),
            ..Shared::default()
        });
        let writers = cluster.ids().into_iter().map(|id| {
            let (shared, port) = (Arc::clone(&shared), cluster.port(id));
            thread::spawn(move || shared.write(id, port))
        });
        Load {
            writers: writers.collect(),
            shared,
        }
    }

    /// Waits until each of these nodes has acknowledged further writes.
    pub fn expect_writes(&self, ids: &[u16]) {
        for &id in ids {
            let count = || self.shared.acknowledged[id as usize].lock().unwrap().len();
            let goal = count() + 3;
            eventually(|| (count() >= goal).then_some(()));
        }
    }

    /// How many writes each node has acknowledged.
    pub fn counts(&self) -> Vec<usize> {
        let _paused = self.shared.writing.write().unwrap();
        let acknowledged = self.shared.acknowledged.iter();
        acknowledged
            .map(|keys| keys.lock().unwrap().len())
            .collect()
    }

    /// Forgets the writes after these counts, as a restore does. All nodes must be down.
    pub fn forget_since(&self, counts: Vec<usize>) {
        let _paused = self.shared.writing.write().unwrap();
        for (keys, count) in self.shared.acknowledged.iter().zip(counts) {
            keys.lock().unwrap().truncate(count);
        }
    }

    pub fn read_back(mut self, cluster: &Cluster) {
        self.shared.is_over.store(true, Ordering::Relaxed);
        self.writers
            .drain(..)
            .for_each(|writer| writer.join().unwrap());

        let ids = cluster.ids();
        for &id in &ids {
            let keys = self.shared.acknowledged[id as usize].lock().unwrap();
            for keys in keys.chunks(100) {
                let reads = Vec::from_iter(keys.iter().map(|key| format!("GET {key}")));
                assert_eq!(
                    cluster.ask((id + 1) % ids.len() as u16, &reads.join("\n")),
                    keys.join("\n")
                );
            }
            println!(
                "all {} writes that n{id} acknowledged are there",
                keys.len()
            );
        }
    }
}

impl Drop for Load {
    fn drop(&mut self) {
        self.shared.is_over.store(true, Ordering::Relaxed);
    }
}

impl Shared {
    fn write(&self, id: u16, port: u16) {
        for number in (0..).take_while(|_| !self.is_over.load(Ordering::Relaxed)) {
            let key = format!("{id}:{number}");
            let writing = self.writing.read().unwrap();
            let reply = connect(port).and_then(|mut client| client.ask(&["SET", &key, &key]));
            if reply.is_ok_and(|reply| reply == "+OK") {
                self.acknowledged[id as usize].lock().unwrap().push(key);
            }
            drop(writing);
            thread::sleep(ms(10));
        }
    }
}
