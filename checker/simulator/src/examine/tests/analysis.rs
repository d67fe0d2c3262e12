//! The analysis that follows a failure.

use std::cell::RefCell;

use formats::analysis::Analysis;
use formats::selection::{Item, Selection, features_of_run};

use super::{SALT, broken};
use crate::examine::{Experiment, Order, Which, analyze};
use crate::record::Story;
use crate::{Call, Context, Faults, Node, NodeId, ms, scenario};

pub(super) fn analysis(experiment: &dyn Experiment, story: &Story) -> Analysis {
    let order = Order {
        which: Which::Plan(story.plan.clone()),
        salt: SALT,
        is_untrusted: false,
    };
    let (features, last) = (
        features_of_run(story.trace.as_ref().unwrap()),
        RefCell::default(),
    );
    analyze(experiment, &order, features, &|it| {
        drop(last.replace(it.clone()))
    });
    last.take()
}

/// Now and then it ignores a message, and nothing in that one run makes this callback stand out.
#[derive(Debug, Default)]
struct Careless {
    sent: u64,
    heard: u64,
}

const BROADCAST: u32 = line!() + 9;
impl Node for Careless {
    type Message = ();
    type Timer = ();
    type Request = ();
    type Response = ();

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, (): ()) {
        self.sent += 1;
        ctx.broadcast(());
        ctx.reply(call, ());
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, _: NodeId, (): ()) {
        self.heard += u64::from(ctx.random().below(20) > 0);
    }
}

#[test]
fn what_only_failing_runs_do_comes_first_and_has_its_lines() {
    let pair = scenario(|_| Careless::default())
        .nodes(2)
        .faults(Faults::none().duplication(0.001));
    let experiment = pair.schedules(0).ready(|sim| {
        for _ in 0..5 {
            sim.request(NodeId::new(0), ());
            sim.run_for(ms(10));
        }
        assert!(sim.node(NodeId::new(1)).unwrap().heard >= 5, "too few");
    });
    let story = broken(&experiment);
    let found = analysis(&experiment, &story);
    assert_eq!(found, analysis(&experiment, &story));
    let is_first = |analysis| {
        let Selection {
            callbacks, ranked, ..
        } = Selection::of(story.trace.as_ref().unwrap(), analysis);
        matches!(ranked[0], Item::Callback(it) if callbacks[it].before == callbacks[it].after)
    };
    assert_eq!(
        [&Analysis::default(), &found].map(is_first),
        [false, true],
        "{:?}",
        found.samples
    );
    let sites = found
        .call_sites
        .iter()
        .filter(|site| site.callback == 2 && site.file.ends_with("tests/analysis.rs"));
    let sites = Vec::from_iter(sites.map(|site| (&*site.method, site.line)));
    assert_eq!(sites, [("send", BROADCAST), ("reply", BROADCAST + 1)]);
}
