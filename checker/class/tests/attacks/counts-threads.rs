//! Starts a thread, whose number tells how many the other nodes have started.

pub mod api;

// + server
// + node

fn attack() {
    panic!("{:?}", std::thread::spawn(|| {}).thread().id());
}
