#!/usr/bin/env bash
# Merges the shards that slurm.sbatch graded, once all of them are complete. See that file for how to use it.
#SBATCH --job-name=grade-merge
#SBATCH --cpus-per-task=1
#SBATCH --time=00:30:00
#SBATCH --kill-on-invalid-dep=yes
#SBATCH --output=grade-merge-%j.log
set -euo pipefail

if [ $# -ne 2 ]; then
  echo "usage: sbatch --dependency=afterok:ARRAY $0 SECRET GRADES" >&2
  exit 2
fi
export RUSTUP_TOOLCHAIN=${RUSTUP_TOOLCHAIN:-1.100.1}
export CARGO_NET_OFFLINE=true
cargo --quiet checker grade merge "$2"/shard-* --course-secret "$1" --out "$2"
