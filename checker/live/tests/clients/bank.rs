//! redis-py moves money between the shards of the database, while its nodes are killed.

use std::collections::BTreeSet;
use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::process::{Command, Stdio};

use super::installed;
use crate::database::{DESIGNS, TRANSACTIONS, design};
use crate::support::{Owned, Run, root};

const ACCOUNTS: [&str; 6] = ["alice", "bruno", "carol", "dmitri", "elena", "farid"];

#[test]
#[ignore = "needs npm and Python's venv"]
fn redis_py_moves_money_between_shards_and_the_total_never_changes() {
    for file in DESIGNS {
        let mut run = Run::start(&mut design(TRANSACTIONS, file));
        open_accounts(&run);

        let mut totals_after_more_transfers = start_transfers(&run);
        assert_eq!(totals_after_more_transfers(), "[600]", "{file}");

        // The proxy moves on to the next node, so most kills hit the one that is running the transactions.
        for node in 0..9 {
            run.press(&format!("{node}k"), &format!("n{node} was killed"));
            assert_eq!(totals_after_more_transfers(), "[600]", "{file}, n{node}");
            run.press("r", "is up");
        }
        assert_eq!(totals_after_more_transfers(), "[600]", "{file}");
    }
}

fn open_accounts(run: &Run) {
    let mut ask = run.client();
    for account in ACCOUNTS {
        assert_eq!(ask(&["SET", account, "100"]), "+OK");
    }

    let accounts_on = |node| {
        let disk = fs::read(run.file(&format!("n{node}.disk"))).unwrap();
        let disk = String::from_utf8_lossy(&disk);
        BTreeSet::from_iter(ACCOUNTS.into_iter().filter(|it| disk.contains(it)))
    };
    let shares = Vec::from_iter((0..9).map(accounts_on).filter(|it| !it.is_empty()));
    let is_apart = |one| shares.iter().any(|other| other.is_disjoint(one));
    assert!(
        shares.iter().any(is_apart),
        "Expected accounts on different shards; got {shares:?}."
    );
}

fn start_transfers(run: &Run) -> impl FnMut() -> String + use<> {
    let mut child = Command::new(installed().join("python/bin/python"))
        .arg(root().join("checker/live/tests/clients/bank.py"))
        .arg(run.proxy.to_string())
        .args(ACCOUNTS)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let mut lines = BufReader::new(child.stdout.take().unwrap()).lines();
    let mut process = Owned(child);

    move || {
        writeln!(process.0.stdin.as_mut().unwrap()).unwrap();
        lines.next().expect("bank.py has failed").unwrap()
    }
}
