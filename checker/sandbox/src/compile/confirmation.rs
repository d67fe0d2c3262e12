//! Compiles the two programs of a confirmation.

use super::{Build, Program, Sources, Stop};

impl Build<'_> {
    /// Compiles the suite with this stand-in, and this contract.
    pub(crate) fn judge(
        &self,
        stand_in: &str,
        contract: &[(String, Vec<u8>)],
    ) -> Result<Program, Stop> {
        let build = self.with_boundary();
        build.write_contract(contract)?;
        build.rustc.write(&build.path("src/lib.rs"), stand_in)?;
        build.student(&["--emit=link"])?;

        let main = build.main("::faultline_boundary::judge::become_judge();", "");
        build.suite(&main)
    }

    /// Compiles the student's code with this contract, and links it into the program `source`. The
    /// suite is never in this tree.
    pub(crate) fn node_program(
        &self,
        source: &str,
        contract: &[(String, Vec<u8>)],
        code: Sources<'_>,
    ) -> Result<Program, Stop> {
        let mut build = self.with_boundary();
        build.write_contract(contract)?;
        build.write_code(code)?;
        build.student(&["--emit=link"])?;

        build.rustc.write("node.rs", source)?;
        build.link("node.rs", "node", "work")
    }

    fn with_boundary(&self) -> Self {
        let mut build = self.clone();
        for library in build.rustc.toolchain.boundary() {
            if !build.rustc.externs.contains(&library) {
                build.rustc.externs.push(library);
            }
        }
        build
    }
}
