//! What the sample of a confirmation finds. Here, its nodes are in the same process.

use std::cell::Cell;
use std::rc::Rc;

use super::explored::{a_write_and_two_reads, linearizable, registers};
use super::quorum::Bug;
use crate::basics::salt::Salt;
use crate::examine::{Experiment, Order, Which, examine};
use crate::record::{Effort, Verdict};
use crate::{Call, Context, Faults, Node, NodeId, Scope, Specification, specification};

fn confirm(experiment: &dyn Experiment) -> (Verdict, Effort) {
    let order = Order {
        which: Which::Confirmation { shrinks: true },
        salt: Salt::secret("a class's secret"),
        is_untrusted: false,
    };
    examine(experiment, &order, &mut |_| {}, None)
}

#[derive(Clone, Debug)]
enum Manner {
    Honest,
    Silent,
    /// It puts a number that it has never used into a message.
    Fresh(Rc<Cell<u64>>),
}

impl Node for Manner {
    type Message = u64;
    type Timer = ();
    type Request = ();
    type Response = ();

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, (): ()) {
        match self {
            Manner::Silent => return,
            Manner::Honest => ctx.broadcast(0),
            Manner::Fresh(next) => ctx.broadcast(next.replace(next.get() + 1)),
        }
        ctx.reply(call, ());
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, _: u64) {}
}

fn confirm_standard(manner: Manner) -> (Verdict, Effort) {
    let contract: Specification<Manner> = specification(move |_| manner.clone())
        .nodes(3)
        .requests(|_| Some(()))
        .faults(Faults::none().loss(0.1))
        .safety(|sim| drop(sim.history()));
    confirm(&contract.standard().seeds(2_000).ready(|_| {}))
}

#[test]
fn a_right_node_passes_after_a_part_of_the_runs() {
    let (verdict, effort) = confirm_standard(Manner::Honest);
    assert_eq!(verdict, Verdict::Passed);
    assert!((10..1_000).contains(&effort.seeds), "{effort:?}");
}

#[test]
fn a_node_that_does_nothing_fails_only_after_all_seeds() {
    let (verdict, effort) = confirm_standard(Manner::Silent);
    assert!(
        verdict.to_string().contains("nothing to judge"),
        "{verdict}"
    );
    assert!(effort.seeds >= 2_000, "{effort:?}");
}

#[test]
fn messages_that_no_plan_can_name_fail() {
    let (verdict, _) = confirm_standard(Manner::Fresh(Rc::default()));
    assert!(matches!(verdict, Verdict::NotDeterministic(_)), "{verdict}");
}

#[test]
fn paths_of_an_exploration_find_what_no_other_run_does() {
    let confirmed = |bug, scope: Option<Scope>| {
        let scenario = registers(bug, a_write_and_two_reads).seeds(5).schedules(0);
        match scope {
            Some(scope) => confirm(&scenario.explore(scope).ready(linearizable)).0,
            None => confirm(&scenario.ready(linearizable)).0,
        }
    };

    assert_eq!(confirmed(Bug::NoWriteBack, None), Verdict::Passed);
    let verdict = confirmed(Bug::NoWriteBack, Some(Scope::new()));
    assert!(matches!(verdict, Verdict::Broken(_)), "{verdict}");
    assert_eq!(confirmed(Bug::None, Some(Scope::new())), Verdict::Passed);
}
