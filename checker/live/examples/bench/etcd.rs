//! Three etcd nodes, and just enough gRPC to put a key. etcd's JSON gateway would be easier, but unfair to etcd. A gRPC
//! library would add dozens of packages to every reader's lock file, and cost more per call than the other clients do.

use std::io::{self, BufReader, Read, Write};
use std::net::TcpStream;
use std::path::Path;

use live::Ports;

use crate::support::eventually;
use crate::{PATIENCE, Server, daemon, local};

// Frame types and flags of HTTP/2 (RFC 9113, section 6).
const DATA: u8 = 0;
const HEADERS: u8 = 1;
const SETTINGS: u8 = 4;
const PING: u8 = 6;
const WINDOW_UPDATE: u8 = 8;
const ACK: u8 = 1;
const END_STREAM: u8 = 1;
const END_HEADERS: u8 = 4;

pub fn start(folder: &Path) -> Server {
    let [clients, peers] = [(); 2].map(|()| Ports::take(None, 18_001).unwrap());
    let url = |ports: &Ports, node| format!("http://{}", local(ports.first + node));
    let cluster = [0, 1, 2]
        .map(|node| format!("n{node}={}", url(&peers, node)))
        .join(",");
    let processes = [0, 1, 2].map(|node| {
        let (client, peer) = (url(&clients, node), url(&peers, node));
        let command = format!(
            "etcd --name n{node} --initial-cluster {cluster} --listen-client-urls {client} --advertise-client-urls {client} \
             --listen-peer-urls {peer} --initial-advertise-peer-urls {peer}"
        );
        daemon(folder, &command)
    });
    let port = eventually(|| {
        (clients.first..)
            .take(3)
            .find(|port| leads(*port).unwrap_or(false))
    });
    Server {
        _processes: processes.into(),
        connect: Box::new(move || {
            let mut client = Client::connect(port).unwrap();
            Box::new(move |key, value| client.put(key, value).unwrap())
        }),
    }
}

fn leads(port: u16) -> io::Result<bool> {
    let mut stream = TcpStream::connect(local(port))?;
    stream.set_read_timeout(Some(PATIENCE))?;
    stream.write_all(b"GET /metrics HTTP/1.0\r\n\r\n")?;
    Ok(io::read_to_string(stream)?.contains("\netcd_server_is_leader 1"))
}

struct Client {
    socket: BufReader<TcpStream>,
    stream: u32,
}

impl Client {
    fn connect(port: u16) -> io::Result<Client> {
        let mut socket = TcpStream::connect(local(port))?;
        socket.set_nodelay(true)?;
        socket.write_all(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")?;
        socket.write_all(&frame(SETTINGS, 0, 0, &[]))?;
        socket.write_all(&frame(WINDOW_UPDATE, 0, 0, &(1_u32 << 30).to_be_bytes()))?;
        Ok(Client {
            socket: BufReader::new(socket),
            stream: 1,
        })
    }

    /// Returns whether the put succeeded: only then does the response have a body. Key and value must be short.
    fn put(&mut self, key: &str, value: &str) -> io::Result<bool> {
        let headers = [
            (":method", "POST"),
            (":scheme", "http"),
            (":authority", "etcd"),
            (":path", "/etcdserverpb.KV/Put"),
            ("content-type", "application/grpc"),
        ];
        let headers = headers.map(|(name, value)| [vec![0], sized(name), sized(value)].concat());
        let message = [vec![0x0a], sized(key), vec![0x12], sized(value)].concat();
        let body = [vec![0; 4], sized(message)].concat();
        let request = [
            frame(HEADERS, END_HEADERS, self.stream, &headers.concat()),
            frame(DATA, END_STREAM, self.stream, &body),
        ];
        self.socket.get_mut().write_all(&request.concat())?;
        self.stream += 2;
        let mut has_body = false;
        loop {
            let mut head = [0; 9];
            self.socket.read_exact(&mut head)?;
            let mut payload = vec![0; u32::from_be_bytes([0, head[0], head[1], head[2]]) as usize];
            self.socket.read_exact(&mut payload)?;
            match (head[3], head[4]) {
                (DATA, _) => has_body = true,
                (HEADERS, flags) if flags & END_STREAM != 0 => return Ok(has_body),
                (SETTINGS, 0) => self
                    .socket
                    .get_mut()
                    .write_all(&frame(SETTINGS, ACK, 0, &[]))?,
                (PING, 0) => self
                    .socket
                    .get_mut()
                    .write_all(&frame(PING, ACK, 0, &payload))?,
                _ => {}
            }
        }
    }
}

fn sized(bytes: impl AsRef<[u8]>) -> Vec<u8> {
    [&[bytes.as_ref().len() as u8], bytes.as_ref()].concat()
}

fn frame(kind: u8, flags: u8, stream: u32, payload: &[u8]) -> Vec<u8> {
    [
        &(payload.len() as u32).to_be_bytes()[1..],
        &[kind, flags],
        &stream.to_be_bytes(),
        payload,
    ]
    .concat()
}
