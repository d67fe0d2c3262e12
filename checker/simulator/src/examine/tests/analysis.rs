//! The analysis that follows a failure.

use formats::analysis::Analysis;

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
    analyze(experiment, &order)
}

/// Now and then it ignores a message.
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
fn a_callback_has_the_lines_that_used_its_context() {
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
    let sites = found
        .call_sites
        .iter()
        .filter(|site| site.callback == 2 && site.file.ends_with("tests/analysis.rs"));
    let sites = Vec::from_iter(sites.map(|site| (&*site.method, site.line)));
    assert_eq!(sites, [("send", BROADCAST), ("reply", BROADCAST + 1)]);
}
