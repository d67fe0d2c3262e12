//! A load balancer: decides which of many servers gets the next request.
//!
//! Many servers can do what one cannot, but only if the work is spread over them, and only over those that are up.
//! The balancer knows little: where it sent each request, which requests have ended, and what the health checker reports.

use simulator::Random;

pub mod api;

use api::{Health, Outcome, Policy, ServerId};

/// Picks a server for each request.
#[derive(Debug)]
pub struct Balancer {
    policy: Policy,
    // What does it have to remember about each server, and about turns?
}

impl Balancer {
    /// Creates a balancer for this many servers, all of them up: `s0`, `s1`, and so on.
    pub fn new(policy: Policy, servers: usize) -> Balancer {
        let _ = servers;
        Balancer { policy }
    }

    /// Picks a server for a new request. Returns `None` only if all servers are down. This function is complete.
    pub fn pick(&mut self, random: &mut Random) -> Option<ServerId> {
        let picked = match self.policy {
            Policy::RoundRobin => self.in_turn(),
            Policy::LeastOutstanding => self.least_outstanding(),
            Policy::TwoChoices => self.two_choices(random),
        };
        if let Some(server) = picked {
            self.sent_to(server);
        }
        picked
    }

    /// The health checker has checked a server.
    pub fn checked(&mut self, server: ServerId, health: Health) {
        let _ = (server, health);
        todo!("take the report into account")
    }

    /// A request has been sent to this server.
    fn sent_to(&mut self, server: ServerId) {
        let _ = server;
        todo!("take the new request into account")
    }

    /// A request that was sent to this server has ended.
    pub fn ended(&mut self, server: ServerId, outcome: Outcome) {
        let _ = (server, outcome);
        todo!("take the end of the request into account")
    }

    /// Takes turns among the servers that are up.
    fn in_turn(&mut self) -> Option<ServerId> {
        todo!("pick the server whose turn it is")
    }

    /// Picks a server with the fewest outstanding requests among those that are up. Servers that tie take turns.
    fn least_outstanding(&mut self) -> Option<ServerId> {
        todo!("pick the least busy server")
    }

    /// Draws two servers that are up, and picks the one with fewer outstanding requests.
    fn two_choices(&mut self, random: &mut Random) -> Option<ServerId> {
        let _ = random;
        todo!("pick the less busy of two random servers")
    }
}
