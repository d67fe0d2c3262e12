//! Refuses access to files, the network and signals, with Landlock.
//!
//! Landlock ABI 1 (Linux 5.13) is required. Later versions add moves between folders (2), truncation (3), TCP (4),
//! devices (5), and signals and abstract sockets (6). ABI 1 refuses every such move. seccomp refuses the rest on every
//! kernel, so that a verdict does not depend on the version.

#[cfg(unix)]
use std::io;

#[cfg(unix)]
use super::Confinement;
#[cfg(target_os = "linux")]
use super::Purpose;

/// The version of Landlock that this kernel offers, if any.
pub fn landlock_abi() -> Option<u32> {
    #[cfg(target_os = "linux")]
    {
        const VERSION: usize = 1;
        // SAFETY: with this flag, the call reads no memory and only returns a number.
        let abi =
            unsafe { libc::syscall(libc::SYS_landlock_create_ruleset, 0_usize, 0_usize, VERSION) };
        u32::try_from(abi).ok()
    }
    #[cfg(not(target_os = "linux"))]
    None
}

/// Permanently gives up all files, TCP and signals, except those that are listed.
#[cfg(target_os = "linux")]
pub fn give_up(confinement: &Confinement) -> io::Result<()> {
    restrict(confinement).map_err(|error| {
        io::Error::new(
            io::ErrorKind::Unsupported,
            format!(
                "Landlock failed: {error}. It needs Linux 5.13 or later, with Landlock enabled"
            ),
        )
    })
}

#[cfg(target_os = "linux")]
fn restrict(confinement: &Confinement) -> Result<(), landlock::RulesetError> {
    use landlock::{
        ABI, Access, AccessFs, AccessNet, CompatLevel, Compatible, Ruleset, RulesetAttr,
        RulesetCreatedAttr, Scope, path_beneath_rules,
    };
    let read = AccessFs::ReadFile | AccessFs::ReadDir;
    let read = match confinement.purpose {
        Purpose::Compute | Purpose::Judge => read,
        Purpose::Compile => read | AccessFs::Execute,
    };
    let own = AccessFs::from_all(ABI::V3) & !AccessFs::Execute;
    Ruleset::default()
        .set_compatibility(CompatLevel::HardRequirement)
        .handle_access(AccessFs::from_all(ABI::V1))?
        .set_compatibility(CompatLevel::BestEffort)
        .handle_access(AccessFs::from_all(ABI::V5))?
        .handle_access(AccessNet::from_all(ABI::V4))?
        .scope(Scope::from_all(ABI::V6))?
        .create()?
        // Paths that do not exist are skipped.
        .add_rules(path_beneath_rules(&confinement.read, read))?
        .add_rules(path_beneath_rules(
            &confinement.execute,
            AccessFs::ReadFile | AccessFs::Execute,
        ))?
        .add_rules(path_beneath_rules(&confinement.write, own))?
        .restrict_self()?;
    Ok(())
}

/// Other systems have nothing like it.
#[cfg(all(unix, not(target_os = "linux")))]
pub fn give_up(_confinement: &Confinement) -> io::Result<()> {
    Err(io::Error::new(
        io::ErrorKind::Unsupported,
        "only Linux has Landlock",
    ))
}
