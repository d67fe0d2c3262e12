//! `--data`: a folder with a data folder for each node. The supervisor locks them all, so that even
//! the folder of a killed node stays in use. Only a replacement locks its own, as it
//! would on a machine of its own.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::SystemTime;
use std::{fs, io};

use runtime::clock::Clock;
use runtime::control::Stop;
use runtime::data_folder::{Claim, DataFolder, Purpose, check_contents, unusable};
use runtime::{Members, Remedy, node_ids};
use simulator::NodeId;

const MISSING: &str = "\
Nothing was changed. Put that node's folder back, or choose a new folder. A node
that has forgotten its data could make the cluster lose writes.";

pub struct KeptData {
    pub folder: PathBuf,
    /// It continues from the last run.
    pub clock: Clock,
    claims: BTreeMap<NodeId, Claim>,
    members: Members,
    remedy: Remedy,
}

impl KeptData {
    /// Checks every node's folder before it changes any.
    pub fn open(folder: &Path, members: &Members, remedy: Remedy) -> Result<KeptData, Stop> {
        let nodes = node_ids(members.addresses.len());
        let check = |node: &NodeId| {
            DataFolder::check(&folder.join(node.to_string()), *node, members, remedy)
        };
        let checked = nodes.iter().map(check).collect::<Result<Vec<_>, _>>()?;
        let has_data = checked.iter().any(DataFolder::has_data);
        let missing = checked.iter().filter(|folder| folder.is_new()).count();
        // That node does not start until it is replaced.
        let is_one_lost = has_data && missing == 1 && remedy.allows_replacement();
        if !has_data {
            check_contents(folder, &Vec::from_iter(nodes.iter().map(NodeId::to_string)))?;
        } else if let Some(index) = checked.iter().position(DataFolder::is_new)
            && !is_one_lost
        {
            return Err(unusable(
                folder,
                format!("the data of n{index} is missing"),
                MISSING,
            ));
        }

        let mut claims = BTreeMap::new();
        for (node, mut folder) in nodes.into_iter().zip(checked) {
            let is_lost = is_one_lost && folder.is_new();
            if is_lost || folder.is_replacement() {
                continue;
            }
            if !folder.is_prepared {
                folder.prepare(Purpose::NewCluster)?;
            }
            claims.insert(node, folder.claim().0);
        }
        runtime::system::release_free_memory();

        let created = claims.values().map(|claim| claim.created).min();
        let reserved = claims.values().map(|claim| claim.reserved).max();
        Ok(KeptData {
            folder: folder.to_owned(),
            clock: Clock::resume(
                created.unwrap_or_else(SystemTime::now),
                reserved.unwrap_or_default(),
            ),
            claims,
            members: members.clone(),
            remedy,
        })
    }

    pub fn of(&self, node: NodeId) -> PathBuf {
        self.folder.join(node.to_string())
    }

    pub fn has_claimed(&self, node: NodeId) -> bool {
        self.claims.contains_key(&node)
    }

    /// Gives a node whose folder has been set aside that of a replacement.
    pub fn prepare_replacement(&self, node: NodeId) -> Result<(), Stop> {
        DataFolder::check(&self.of(node), node, &self.members, self.remedy)?
            .prepare(Purpose::Replacement)
    }

    /// Makes room for a replacement. The folder is kept, in case the key was pressed by mistake.
    pub fn set_aside(&mut self, node: NodeId) -> io::Result<()> {
        self.claims.remove(&node);
        let folder = self.of(node);
        if !folder.exists() {
            return Ok(());
        }

        let mut number = 1;
        let name = |number: u32| self.folder.join(format!("{node}-lost-{number}"));
        while name(number).exists() {
            number += 1;
        }
        fs::rename(folder, name(number))
    }
}
