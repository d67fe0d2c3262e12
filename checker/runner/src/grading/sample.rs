//! Asks a suite for one run with its call sites, whether it passes or not.

use std::path::Path;
use std::time::Duration;
use std::{fs, io};

use course::error::Result;
use formats::sample::SampledRun;
use story::can_be_drawn;
use tokio::time::timeout;

use super::attempt::{Call, Mode, start};
use super::options::Options;
use crate::processes::{block_on, drain, failed};

/// One run takes milliseconds, and shrinking it takes a few seconds at most.
const LIMIT: Duration = Duration::from_secs(20);
/// The largest record that is read, in bytes. A larger run is too long to ask about.
const LARGEST_RECORD: u64 = 4 << 20;

/// The run of a test for the seed in `options`. `None` if the suite gives none, for example because the code never returns.
///
/// # Errors
/// If the suite cannot be started, or the user interrupts it.
pub fn sample(
    suite: &Path,
    cwd: &Path,
    test: &str,
    options: &Options,
) -> Result<Option<SampledRun>> {
    let mut options = options.clone();
    options.samples = true;
    let call = Call::new(suite, cwd, test, &options);
    let record = block_on(record_of(call))?;
    let record = record.map_err(|error| failed("start the suite", error))?;
    let mut runs = record
        .lines()
        .filter_map(|line| serde_json::from_str::<SampledRun>(line).ok());
    Ok(runs.find(|run| can_be_drawn(&run.trace)))
}

async fn record_of(call: Call<'_>) -> io::Result<String> {
    let folder = tempfile::tempdir()?;
    let path = folder.path().join("record");
    let mut group = start(call, Mode::Plain, &path, "").await?;

    let (mut stdout, mut stderr) = group.outputs();
    let ended = async {
        tokio::join!(
            group.wait(),
            drain(&mut stdout, |_| {}),
            drain(&mut stderr, |_| {})
        )
    };
    // Whatever happens, the record tells whether there is a run.
    let _ = timeout(LIMIT, ended).await;
    group.kill();

    if fs::metadata(&path)?.len() > LARGEST_RECORD {
        return Ok(String::new());
    }
    Ok(String::from_utf8_lossy(&fs::read(path)?).into_owned())
}
