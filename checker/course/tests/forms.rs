//! Every form is written as it was read.

use std::fmt::Debug;

use formats::plan::{Fault, MessageKey, PlannedOperation, TimerKey};
use formats::record::{Difference, Effort, Place, Run, Verdict};
use formats::trace::{
    EventKind, Fate, TraceCall, TraceEvent, TraceMessage, TraceSpan, TraceSpanKind,
};
use serde::Serialize;
use serde::de::DeserializeOwned;

fn same<T: Serialize + DeserializeOwned + Debug>(json: &str) {
    let read: T = serde_json::from_str(json).unwrap();
    assert_eq!(serde_json::to_string(&read).unwrap(), json, "{read:?}");
}

#[test]
fn what_is_read_is_written_the_same() {
    same::<PlannedOperation>(r#"{"client":0,"node":0,"at":3000,"request":{"Add":2}}"#);
    same::<MessageKey>(r#"{"from":0,"to":2,"contents":12672447984170089247,"copy":0}"#);
    same::<TimerKey>(r#"{"node":0,"timer":12672447984170089247,"copy":0}"#);
    same::<Fault>(r#"{"fault":"pause","node":1,"start":5000,"end":40000}"#);
    same::<Fault>(r#"{"fault":"lie","node":3,"at":0,"first":[0,1],"second":[2]}"#);
    same::<TraceSpanKind>(r#"{"kind":"lying","node":4,"id":3,"heard-by":[2]}"#);
    same::<TraceEvent>(
        r#"{"at":1000,"node":0,"what":{"kind":"sync"},"state":"Backup { copy: 1 }"}"#,
    );
    same::<EventKind>(r#"{"kind":"crash","lost":["term"]}"#);
    same::<EventKind>(r#"{"kind":"note","note":"printed","text":"here"}"#);
    same::<EventKind>(r#"{"kind":"write","key":"log","part":{"entry":3},"value":"7"}"#);
    same::<TraceMessage>(
        r#"{"from":0,"to":1,"sent":0,"fate":{"kind":"lost"},"label":"Ping","contents":"Ping","copy-of":null,"delayed":null,"cause":null}"#,
    );
    same::<Fate>(r#"{"kind":"delivered","at":1000}"#);
    same::<TraceCall>(
        r#"{"client":{"planned":0},"node":0,"called":0,"answered":2000,"request":"Put x=1","response":"Stored"}"#,
    );
    same::<TraceSpan>(
        r#"{"from":15000,"until":20000,"events-before":7,"events-until":9,"what":{"kind":"down","node":2}}"#,
    );
    same::<TraceSpanKind>(r#"{"kind":"cut","from":[0],"to":[1,2],"both-ways":true}"#);
    same::<Verdict>(
        r#"{"outcome":"suite-fault","detail":"`writes` declares loss, but it never happened"}"#,
    );
    same::<Place>(r#"{"file":"src/lib.rs","line":42,"text":"send again what was lost"}"#);
    same::<Difference>(
        r#"{"run":{"by":"script"},"first":"n0 sent n1 Copy","second":"n0 sent n2 Copy","cause":null}"#,
    );
    same::<Run>(r#"{"by":"seed","seed":17,"of":500}"#);
    same::<Effort>(r#"{"schedules":1500,"seeds":500,"shrinks":0,"events":9000,"messages":4000}"#);
}
