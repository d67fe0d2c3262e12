//! A load balancer: decides which of many servers gets the next request.
//!
//! Many servers can do what one cannot, but only if the work is spread over them, and only over those that are up.
//! The balancer knows little: where it sent each request, which requests have ended, and what the health checker reports.
//!
//! SOLUTION: There are three ways to pick, and each improves on the one before. Taking turns gives all servers the same
//! SOLUTION: number of requests, so slow servers are overloaded. Counting outstanding requests gives more to the servers
//! SOLUTION: that finish theirs sooner. But if there are many balancers, or their counts are stale, all of them pick the
//! SOLUTION: same server, the one that happens to be the least busy. Chance keeps them apart, and comparing only two
//! SOLUTION: servers is nearly as good as comparing all: the longest queue of n servers shrinks from about
//! SOLUTION: log n / log log n, when one is drawn, to about log log n, when two are. Drawing a third changes little.
//! SOLUTION: See Y. Azar, A. Broder, A. Karlin and E. Upfal, "Balanced allocations", 1994, and M. Mitzenmacher, "The
//! SOLUTION: power of two choices in randomized load balancing", 1996.

use simulator::Random;

#[path = "../../../../exercises/why-distribute/load-balancer/src/api.rs"]
pub mod api;

use api::{Health, Outcome, Policy, ServerId};

/// Picks a server for each request.
#[derive(Debug)]
pub struct Balancer {
    policy: Policy,
    // BEGIN SOLUTION
    // STUB: // What does it have to remember about each server, and about turns?
    /// What the balancer knows about each server.
    servers: Vec<Server>,
    /// Where the search begins when servers take turns: right after the server that was picked last.
    next: usize,
    // END SOLUTION
}
// BEGIN SOLUTION

/// What the balancer knows about a server.
#[derive(Clone, Debug)]
struct Server {
    health: Health,
    outstanding: usize,
}
// END SOLUTION

impl Balancer {
    /// Creates a balancer for this many servers, all of them up: `s0`, `s1`, and so on.
    pub fn new(policy: Policy, servers: usize) -> Balancer {
        // BEGIN SOLUTION
        // STUB: let _ = servers;
        // STUB: Balancer { policy }
        let server = Server {
            health: Health::Up,
            outstanding: 0,
        };
        Balancer {
            policy,
            servers: vec![server; servers],
            next: 0,
        }
        // END SOLUTION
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
        // BEGIN SOLUTION take the report into account
        // STUB: let _ = (server, health);
        // Nothing else changes. When a server goes down, its outstanding requests stay outstanding: each of them will end
        // and be reported. And turns continue where they were. Otherwise, frequent changes of health would give the
        // first servers more requests than the last ones.
        self.servers[server.0].health = health;
        // END SOLUTION
    }

    /// A request has been sent to this server.
    fn sent_to(&mut self, server: ServerId) {
        // BEGIN SOLUTION take the new request into account
        // STUB: let _ = server;
        self.servers[server.0].outstanding += 1;
        // END SOLUTION
    }

    /// A request that was sent to this server has ended.
    pub fn ended(&mut self, server: ServerId, outcome: Outcome) {
        // BEGIN SOLUTION take the end of the request into account
        // STUB: let _ = (server, outcome);
        // However the request ended, the server is no longer busy with it. If only answers were counted down, a server that
        // once failed would look busy forever.
        match outcome {
            Outcome::Answered | Outcome::Failed => self.servers[server.0].outstanding -= 1,
        }
        // END SOLUTION
    }

    /// Takes turns among the servers that are up.
    fn in_turn(&mut self) -> Option<ServerId> {
        // BEGIN SOLUTION pick the server whose turn it is
        self.next_with(|_| true)
        // END SOLUTION
    }

    /// Picks a server with the fewest outstanding requests among those that are up. Servers that tie take turns.
    fn least_outstanding(&mut self) -> Option<ServerId> {
        // BEGIN SOLUTION pick the least busy server
        // Look only at servers that are up. A server that is down will soon have the fewest of all, because its
        // requests fail: without this filter, the balancer would send everything to the one server that cannot do the
        // work.
        let fewest = self
            .servers
            .iter()
            .filter(|server| server.health == Health::Up)
            .map(|server| server.outstanding)
            .min()?;
        self.next_with(|server| server.outstanding == fewest)
        // END SOLUTION
    }

    /// Draws two servers that are up, and picks the one with fewer outstanding requests.
    fn two_choices(&mut self, random: &mut Random) -> Option<ServerId> {
        // BEGIN SOLUTION pick the less busy of two random servers
        // STUB: let _ = random;
        // Draw only from servers that are up. Drawing from all servers until you have two that are up takes longer the
        // fewer are up, and never ends if only one is.
        let mut up: Vec<usize> = (0..self.servers.len())
            .filter(|index| self.servers[*index].health == Health::Up)
            .collect();
        if up.is_empty() {
            return None;
        }
        let first = up.swap_remove(random.below(up.len() as u64) as usize);
        if up.is_empty() {
            return Some(ServerId(first));
        }
        // The first server is no longer in the list. If it could be drawn twice, it would be compared with itself, and then
        // even the busiest server could win.
        let second = *random.pick(&up);
        let outstanding = |index: usize| self.servers[index].outstanding;
        let less_busy = if outstanding(second) < outstanding(first) {
            second
        } else {
            first
        };
        Some(ServerId(less_busy))
        // END SOLUTION
    }
    // BEGIN SOLUTION

    /// Picks the next server, in turn, that is up and meets this condition.
    fn next_with(&mut self, suits: impl Fn(&Server) -> bool) -> Option<ServerId> {
        let count = self.servers.len();
        let found = (0..count)
            .map(|step| (self.next + step) % count)
            .find(|index| {
                let server = &self.servers[*index];
                server.health == Health::Up && suits(server)
            })?;
        // Continue after the server that was found, not after the one where the search began. Otherwise, the neighbor of a
        // server that is down would be picked in that server's turn, and then again in its own.
        self.next = (found + 1) % count;
        Some(ServerId(found))
    }
    // END SOLUTION
}
