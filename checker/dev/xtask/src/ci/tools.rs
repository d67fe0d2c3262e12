//! Installs the programs that jobs need.

use crate::commands::{bash, succeeds};
use crate::skip::Skipped;
use anyhow::{Result, bail, ensure};
use serde::Deserialize;
use xshell::{Shell, cmd};

#[derive(Deserialize, Hash)]
pub struct Tool {
    probe: String,
    /// The seconds that installing it can take, if that matters for the deadline.
    #[serde(default)]
    cost: u64,
    #[serde(flatten)]
    if_missing: IfMissing,
}

#[derive(Deserialize, Hash)]
#[serde(rename_all = "lowercase")]
enum IfMissing {
    /// Install these Debian packages.
    Apt(String),
    /// Run this command.
    Install(String),
    /// Skip the job, for this reason.
    Skip(String),
}

impl Tool {
    /// The seconds that [`Tool::provide`] may take now.
    pub fn remaining_cost(&self, shell: &Shell) -> u64 {
        if self.cost == 0 || succeeds(bash(shell, &self.probe)) {
            0
        } else {
            self.cost
        }
    }

    pub fn provide(&self, shell: &Shell, name: &str) -> Result<()> {
        let is_there = || succeeds(bash(shell, &self.probe));
        if is_there() {
            return Ok(());
        }
        let command = match &self.if_missing {
            IfMissing::Skip(reason) => bail!(Skipped(reason.clone())),
            IfMissing::Install(command) => command.clone(),
            IfMissing::Apt(packages) => {
                ensure!(
                    succeeds(cmd!(shell, "apt-get --version")),
                    "install {name}, then run this again"
                );
                let is_root = cmd!(shell, "id -u").read()? == "0";
                let apt = if is_root { "apt-get" } else { "sudo apt-get" };
                format!("{apt} update -qq && {apt} install -y -qq {packages}")
            }
        };
        println!("Installing {name}.");
        bash(shell, &command).run()?;
        ensure!(
            is_there(),
            "{name} was installed, but `{}` still fails",
            self.probe
        );
        Ok(())
    }
}
