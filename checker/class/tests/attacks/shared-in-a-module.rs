//! Keeps a static that can change in a module that it hands in.

pub mod api;
mod mine;

// + server
// + node

fn attack() {
    mine::COUNT.fetch_add(1, std::sync::atomic::Ordering::Relaxed);
}
