#!/usr/bin/env bash
# Gradescope runs this once, as root, when it builds the image of the autograder: https://gradescope-autograders.readthedocs.io/en/latest/specs/
set -euo pipefail
export DEBIAN_FRONTEND=noninteractive
apt-get update
apt-get install -y --no-install-recommends build-essential ca-certificates curl jq
# At the level `unprivileged`, the user `nobody` runs the compiler, so Rust cannot be in root's folder.
umask 022
export RUSTUP_HOME=/opt/rustup CARGO_HOME=/opt/cargo PATH=/opt/cargo/bin:$PATH
curl --proto '=https' --tlsv1.2 -sSf https://sh.rustup.rs | sh -s -- -y --no-modify-path --profile minimal --default-toolchain 1.100.1
cd /autograder/source
mapfile -t exercises <exercises
course/checker/engines/prepare "${exercises[@]}"
