//! What a node does before its code runs: it reads its folder, and compares it with its peers'.

use std::fs::File;

use super::host::Host;
use super::network::Network;
use super::{Runtime, storage};
use crate::Contract;
use crate::clock::Clock;
use crate::control::{Setup, Stop};
use crate::data_folder::{Claim, Contents, DataFolder};
use crate::net::Service;

/// A node that may start.
pub struct Joined<'a> {
    pub network: Network<'a>,
    pub contents: Contents,
    /// `None` if the supervisor has it, or if the folder lasts for only one run.
    pub claim: Option<Claim>,
}

/// Waits until the node may start. If it claims its folder, this also sets its clock.
pub fn join<'a, C: Contract>(
    setup: &mut Setup,
    supervisor: Option<&'a File>,
) -> Result<Joined<'a>, Stop> {
    let service = Service::of::<C>(setup.members.clone());
    if !setup.claims_folder {
        let contents = storage::read(setup)?;
        let mut network = Network::listen(setup, &contents, service, supervisor)?;
        network.join(setup)?;
        return Ok(Joined {
            network,
            contents,
            claim: None,
        });
    }

    let mut folder = DataFolder::open(&setup.folder, setup.id, &setup.members, setup.remedy)?;
    let mut network = Network::listen(setup, &folder.contents, service, supervisor)?;
    network.join_unless_read_waits(setup)?;
    if network.membership.obstacle().is_some() {
        network = read_alone::<C>(setup, &folder, network)?;
    }
    if folder.is_candidate() {
        folder.inherit(network.membership.inherit())?;
    }

    let (claim, contents) = folder.claim();
    setup.clock = Clock::resume(claim.created, claim.reserved);
    Ok(Joined {
        network,
        contents,
        claim: Some(claim),
    })
}

/// Answers stale reads until the node may start.
///
/// The folder could be a wrong one, so this runs a copy of the node that is then thrown away. Its
/// syncs never reach the folder, and its messages never reach a peer.
fn read_alone<'a, C: Contract>(
    setup: &Setup,
    folder: &DataFolder,
    network: Network<'a>,
) -> Result<Network<'a>, Stop> {
    let Some(state) = &folder.contents.state else {
        return Ok(network);
    };
    let setup = Setup {
        clock: Clock::resume(folder.created(), state.reserved.time),
        ..setup.clone()
    };

    let host = Host::read_only(setup, state, network);
    let mut runtime = Runtime::<C>::new(host, state.values.clone(), state.revision);
    runtime.start(false)?;
    while runtime.host.network.membership.obstacle().is_some() {
        runtime.run_round()?;
    }
    runtime.into_network()
}
