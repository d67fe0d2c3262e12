use std::collections::{BTreeMap, HashMap, HashSet};
use std::fmt::Debug;
use std::time::Duration;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use simulator::driver::{Driver, Effect, Input};
use simulator::{Call, Context, Node, NodeId, Random, Time};

use super::parse::DEEPEST;
use super::*;
use crate::Message;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Term(u32);

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Marker;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
enum Plain {
    Ping,
    Vote(Term),
    Pair(i8, Option<Option<u128>>),
    Append {
        entries: Vec<(Term, String)>,
        acks: BTreeMap<(u16, char), Marker>,
        rate: f32,
    },
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
enum Untagged {
    Plain(Plain),
    Delay { delay: Duration },
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "kebab-case")]
enum Tagged {
    WithMore {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        term: Option<Term>,
        #[serde(flatten)]
        more: BTreeMap<String, bool>,
    },
}

fn plain_values() -> Vec<Plain> {
    vec![
        Plain::Ping,
        Plain::Vote(Term(7)),
        Plain::Pair(-3, Some(None)),
        Plain::Append {
            entries: vec![(Term(1), "é".to_owned())],
            acks: BTreeMap::from([((2, 'x'), Marker)]),
            rate: 0.5,
        },
    ]
}

fn bytes_of(value: &impl Serialize) -> Vec<u8> {
    let mut outgoing = Outgoing::default();
    outgoing.put(value).unwrap();
    outgoing.0.bytes
}

fn read<T: DeserializeOwned>(bytes: Vec<u8>) -> Result<T, Error> {
    Incoming { bytes, position: 0 }.take()
}

fn through_judge<T: Serialize + DeserializeOwned>(value: &T) -> T {
    let message: Message = read(bytes_of(value)).unwrap();
    read(bytes_of(&message)).unwrap()
}

/// The hash by which a plan knows a message.
fn hash_of<M: Clone + Debug + Serialize + DeserializeOwned + 'static>(message: M) -> u64 {
    #[derive(Debug)]
    struct Sender<M>(M);

    impl<M: Clone + Debug + Serialize + DeserializeOwned + 'static> Node for Sender<M> {
        type Message = M;
        type Timer = ();
        type Request = ();
        type Response = ();

        fn on_start(&mut self, ctx: &mut Context<Self>) {
            ctx.send(ctx.id(), self.0.clone());
        }

        fn on_request(&mut self, _: &mut Context<Self>, _: Call, (): ()) {}

        fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, _: M) {}
    }

    let mut driver = Driver::new(Sender(message), NodeId::new(0), 1, 0, BTreeMap::new());
    match driver.handle(Time::ZERO, Input::Start).unwrap()[..] {
        [Effect::Send(_, _, hash)] => hash,
        _ => unreachable!(),
    }
}

#[test]
fn a_value_comes_back_from_the_judge_unchanged() {
    for value in plain_values() {
        assert_eq!(through_judge(&value), value);
        let untagged = Untagged::Plain(value);
        assert_eq!(through_judge(&untagged), untagged);
    }

    let delay = Duration::from_micros(5);
    assert_eq!(
        through_judge(&Untagged::Delay { delay }),
        Untagged::Delay { delay }
    );
    assert_eq!(through_judge(&Some(u128::MAX)), Some(u128::MAX));
    for term in [None, Some(Term(3))] {
        let more = BTreeMap::from([("sure".to_owned(), true)]);
        let tagged = Tagged::WithMore { term, more };
        assert_eq!(through_judge(&tagged), tagged);
    }
}

#[test]
fn a_message_has_the_hash_and_the_text_of_the_original() {
    for value in plain_values() {
        let message: Message = read(bytes_of(&value)).unwrap();
        let text = format!("{value:?}").replace('\'', "");
        assert_eq!(format!("{message:?}"), text);
        assert_eq!(hash_of(message), hash_of(value));
    }
}

#[test]
fn the_order_of_a_hash_table_does_not_show() {
    let set = || HashSet::<u64>::from_iter(0..50);
    let map = || HashMap::<u64, HashSet<u64>>::from_iter((0..50).map(|key| (key, set())));
    assert_eq!(bytes_of(&map()), bytes_of(&map()));
    assert_eq!(through_judge(&map()), map());
    assert_eq!(through_judge(&vec![3, 1, 2]), [3, 1, 2]);
}

#[test]
fn deep_nesting_is_refused() {
    let nested = |depth| [vec![Tag::Some as u8; depth], vec![Tag::Unit as u8]].concat();
    assert!(read::<Message>(nested(DEEPEST - 1)).is_ok());
    let error = read::<Message>(nested(1_000_000)).unwrap_err();
    assert!(error.to_string().contains("levels deep"), "{error}");
}

#[test]
fn a_frame_beyond_the_limit_is_refused_before_it_is_read() {
    let header = u32::MAX.to_le_bytes();
    let error = Incoming::receive(&mut &header[..], LARGEST_FRAME).err();
    assert_eq!(error.unwrap().kind(), io::ErrorKind::FileTooLarge);
}

#[test]
fn damaged_bytes_give_an_error_or_a_value_but_no_panic() {
    let whole = bytes_of(&plain_values());
    for length in 0..whole.len() {
        assert!(read::<Message>(whole[..length].to_vec()).is_err());
    }

    let mut random = Random::from_seed(1);
    let mut errors = 0;
    for _ in 0..2_000 {
        let mut bytes = whole.clone();
        bytes[random.below(whole.len() as u64) as usize] = random.below(256) as u8;
        errors += usize::from(read::<Vec<Plain>>(bytes).is_err());
    }
    assert!(errors > 1_000, "{errors}");
}
