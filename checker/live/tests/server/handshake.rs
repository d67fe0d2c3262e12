//! What a program without the secret learns from nodes, and what it can do with that.

use std::fs;
use std::io::{Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};

use simulator::ms;

use super::PROGRAM;
use super::cluster::{ALL, Cluster};
use super::resources::SECRET;

fn start_with_secret(cluster: &mut Cluster, id: u16) {
    let file = cluster.path("secret");
    fs::write(&file, SECRET).unwrap();
    cluster.start_with(id, &["--secret-file", file.to_str().unwrap()]);
}

/// Gives this reply to everything that one caller sends, and returns all that it has sent.
fn listen_once(listener: &TcpListener, reply: &str) -> String {
    let mut stream = listener.accept().unwrap().0;
    stream.set_read_timeout(Some(ms(500))).unwrap();
    let (mut heard, mut buffer) = (String::new(), [0; 4_096]);
    while let Ok(count @ 1..) = stream.read(&mut buffer) {
        heard += str::from_utf8(&buffer[..count]).unwrap();
        let _ = stream.write_all(reply.as_bytes());
    }
    heard
}

#[test]
fn a_program_at_the_port_of_a_peer_gets_neither_the_secret_nor_data_nor_access() {
    let mut cluster = Cluster::new(&PROGRAM);
    for id in [0, 1] {
        start_with_secret(&mut cluster, id);
    }
    cluster.ask(0, &format!("AUTH {SECRET}\nSET balance 100"));

    // It acts like release 0.1.7, like Redis, and like a node.
    let listener = TcpListener::bind(("127.0.0.1", cluster.port(2))).unwrap();
    let replies = ["-NOAUTH\r\n", "+OK\r\n", "$4\r\n1234\r\n"];
    let replies = replies.iter().flat_map(|reply| [reply; 6]);
    let heard = Vec::from_iter(replies.map(|reply| listen_once(&listener, reply)));
    drop(listener);
    assert!(heard.iter().any(|text| text.contains("FAULTLINE.PROOF")));

    start_with_secret(&mut cluster, 2);
    for text in heard {
        for private in [SECRET, "FAULTLINE.MESSAGE", "FAULTLINE.STATUS"] {
            assert!(!text.contains(private), "{text}");
        }
        for &id in ALL {
            let mut stream = TcpStream::connect(("127.0.0.1", cluster.port(id))).unwrap();
            stream
                .write_all(format!("{text}PING\n").as_bytes())
                .unwrap();
            stream.shutdown(Shutdown::Write).unwrap();
            let replies = std::io::read_to_string(stream).unwrap();
            assert!(
                replies.contains("-NOAUTH") || replies.contains("-REJECTED"),
                "{replies}"
            );
        }
    }
}
