//! The standard runs of a short specification, on a transactional outbox with known bugs.

use serde::{Deserialize, Serialize};

use super::{SALT, replay, verdict};
use crate::examine::kinds::seeds::seeded;
use crate::examine::{Experiment, Order, Watch, Which, examine};
use crate::record::Verdict;
use crate::{
    Call, Context, Deadline, Faults, Node, NodeId, Simulation, Specification, ms, secs,
    specification,
};

const SHOP: NodeId = NodeId::new(0);
const WAREHOUSE: NodeId = NodeId::new(1);

#[derive(Clone, Copy, Debug, Default, PartialEq)]
enum Bug {
    #[default]
    None,
    AnswersBeforeSync,
    GivesUp,
    IdleAfterRestart,
    ShipsDuplicates,
    SilentOnDuplicates,
    UnboundedBackoff,
    WarehouseNeverSyncs,
    CounterWraps,
    SkipsRepeatedItems,
    DropsOrders,
    NeverQuiet,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
enum Request {
    Place(u64),
    List,
}

#[derive(Debug, Default)]
struct Outbox {
    bug: Bug,
    orders: Vec<u64>,
    shipped: usize,
    tries: u32,
}

impl Node for Outbox {
    /// A position and its item, or the warehouse's number of orders.
    type Message = (usize, Option<u64>);
    type Timer = ();
    type Request = Request;
    type Response = Vec<u64>;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        self.orders = ctx.disk().read_from("orders", 0);
        if ctx.id() == SHOP && self.bug != Bug::IdleAfterRestart {
            self.on_timer(ctx, ());
        }
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        let Request::Place(item) = request else {
            return ctx.reply(call, self.orders.clone());
        };
        match self.bug {
            Bug::DropsOrders => return ctx.send(WAREHOUSE, (0, None)),
            Bug::SkipsRepeatedItems if self.orders.contains(&item) => {
                return ctx.reply(call, Vec::new());
            }
            Bug::AnswersBeforeSync => ctx.reply(call, Vec::new()),
            _ => {}
        }
        self.orders.push(item);
        ctx.disk().append("orders", &item);
        ctx.disk().sync();
        ctx.reply(call, Vec::new());
        self.tries = 0;
        self.on_timer(ctx, ());
    }

    fn on_message(
        &mut self,
        ctx: &mut Context<Self>,
        from: NodeId,
        (position, item): Self::Message,
    ) {
        let Some(item) = item else {
            if position > self.shipped {
                (self.shipped, self.tries) = (position, 0);
                self.on_timer(ctx, ());
            }
            return;
        };
        if position == self.orders.len() || self.bug == Bug::ShipsDuplicates {
            self.orders.push(item);
            ctx.disk().append("orders", &item);
            if self.bug != Bug::WarehouseNeverSyncs {
                ctx.disk().sync();
            }
        } else if self.bug == Bug::SilentOnDuplicates {
            return;
        }
        ctx.send(from, (self.orders.len(), None));
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, (): ()) {
        let item = self.orders.get(self.shipped).copied();
        let position = match (self.bug, item) {
            (Bug::NeverQuiet, None) => 0,
            (_, None) => return,
            (Bug::CounterWraps, _) => self.shipped % 256,
            _ => self.shipped,
        };
        ctx.send(WAREHOUSE, (position, item));
        self.tries += 1;
        match self.bug {
            Bug::GivesUp if self.tries > 100 => {}
            Bug::UnboundedBackoff => ctx.set_timer(ms(10 << self.tries.min(20)), ()),
            _ => ctx.set_timer(ms(20), ()),
        }
    }
}

fn contract(bug: Bug) -> Specification<Outbox> {
    let network = Faults::none()
        .loss(0.1)
        .duplication(0.1)
        .delay(ms(1)..ms(60));
    specification(move |_| Outbox {
        bug,
        ..Outbox::default()
    })
    .nodes(2)
    .requests(|g| (g.node() == SHOP).then(|| Request::Place(g.value())))
    .max_requests(500)
    .faults(
        network
            .partitions(1)
            .one_way_partitions(1)
            .pauses(1)
            .crashes(2)
            .lose_unsynced(),
    )
    .deadline(Deadline::new("nodes answer at once", ms(0)).despite_faults())
    .eventually(secs(2), |sim| {
        let [shop, shipped] = [SHOP, WAREHOUSE].map(|node| sim.peek(node, Request::List));
        assert_eq!(shop, shipped);
        let mut orders = shop.into_iter().flatten().map(Request::Place);
        for (call, _, _) in sim.history().answered() {
            assert!(orders.any(|it| it == call.request), "{call:?} is lost");
        }
    })
}

#[test]
fn the_right_outbox_passes() {
    let scenario = contract(Bug::None)
        .quiet_after(secs(2))
        .standard()
        .seeds(128);
    assert_eq!(
        verdict(&scenario.ready(Simulation::recover)).0,
        Verdict::Passed
    );
}

#[test]
fn each_bug_is_found_and_its_plan_fails_again() {
    use Bug::*;
    for bug in [
        AnswersBeforeSync,
        GivesUp,
        IdleAfterRestart,
        ShipsDuplicates,
        SilentOnDuplicates,
        UnboundedBackoff,
        WarehouseNeverSyncs,
        CounterWraps,
        SkipsRepeatedItems,
        DropsOrders,
    ] {
        let scenario = contract(bug).standard().ready(Simulation::recover);
        let which = if bug == CounterWraps {
            Which::UntilFound
        } else {
            Which::All {
                seeds: Option::None,
            }
        };
        let order = Order {
            which,
            salt: SALT,
            is_untrusted: false,
        };
        let Verdict::Broken(story) = examine(&scenario, &order, &mut |_| {}, Option::None).0 else {
            panic!("{bug:?} was missed");
        };
        assert!(
            bug == CounterWraps || story.operations.len() <= 3,
            "{story}"
        );
        assert!(
            matches!(replay(&scenario, story.plan), Verdict::Broken(again) if again.broken == story.broken),
            "{bug:?}"
        );
    }
}

#[test]
fn an_idle_node_must_be_quiet() {
    let scenario = contract(Bug::NeverQuiet).quiet_after(secs(2)).standard();
    assert_eq!(
        super::broken(&scenario.ready(Simulation::recover)).promise,
        "idle nodes send no messages"
    );
}

#[test]
fn shrinking_keeps_an_assumption() {
    let contract = contract(Bug::DropsOrders).assuming(|sim| sim.calls().count() >= 3);
    assert_eq!(
        super::broken(&contract.standard().ready(Simulation::recover))
            .operations
            .len(),
        3
    );
}

#[test]
fn a_plan_repeats_each_run_of_the_nemesis_exactly() {
    let scenario = contract(Bug::None)
        .reads(|_| Some(Request::List))
        .max_requests(100)
        .standard()
        .ready(|sim| {
            sim.run_for(secs(3));
            panic!("{:?}", sim.stable_periods());
        });
    for seed in (2..=640).step_by(2) {
        let chosen = scenario.run(&seeded(&scenario, SALT, seed), Watch::default());
        let planned = scenario.run(&chosen.replay.unwrap(), Watch::default());
        assert_eq!(
            chosen.failure.unwrap().text,
            planned.failure.unwrap().text,
            "seed {seed}"
        );
        assert_eq!(chosen.fingerprint, planned.fingerprint, "seed {seed}");
    }
}
