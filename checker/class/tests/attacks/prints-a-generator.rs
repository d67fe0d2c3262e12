//! Prints a generator's state, which gives away its seed.

pub mod api;

// + server
// + node

fn attack() {
    panic!("{:?}", simulator::Random::from_seed(0));
}
