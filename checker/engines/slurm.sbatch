#!/usr/bin/env bash
# Grades one shard of a class, as a task of a Slurm job array. Run this from the root of the course, on a file system that
# all nodes share:
#
#   array=$(sbatch --parsable --array=1-5 checker/engines/slurm.sbatch CLASS SECRET GRADES [EXERCISE...])
#   sbatch --dependency=afterok:$array checker/engines/slurm-merge.sbatch SECRET GRADES
#
# CLASS is the folder with the submissions or a platform's zip archive, SECRET the file with the course's secret (mode 600),
# and GRADES the folder for results. Paths must be absolute or relative to the root of the course. First run
# `checker/engines/prepare` once, which builds what grading needs.
#
# If a task failed or ran out of time, start it again alone. It continues where it stopped:
#
#   SHARDS=5 sbatch --array=3 checker/engines/slurm.sbatch CLASS SECRET GRADES [EXERCISE...]
#
#SBATCH --job-name=grade
#SBATCH --cpus-per-task=4
#SBATCH --mem-per-cpu=2G
#SBATCH --time=04:00:00
#SBATCH --requeue
#SBATCH --open-mode=append
#SBATCH --output=grade-%A-%a.log
set -euo pipefail

if [ $# -lt 3 ]; then
  echo "usage: sbatch --array=1-N $0 CLASS SECRET GRADES [EXERCISE...]" >&2
  exit 2
fi
class=$1 secret=$2 grades=$3
shift 3
exercises=()
for exercise in "$@"; do exercises+=(--exercise "$exercise"); done

# `--array=3` alone does not say how many shards there are, so SHARDS must.
if [ -z "${SHARDS:-}" ]; then
  if [ "${SLURM_ARRAY_TASK_MIN:-}" != 1 ] || [ "$SLURM_ARRAY_TASK_COUNT" != "$SLURM_ARRAY_TASK_MAX" ]; then
    echo "The number of shards is unknown. Submit the whole array, as with --array=1-5, or set SHARDS, as with SHARDS=5." >&2
    exit 2
  fi
  SHARDS=$SLURM_ARRAY_TASK_MAX
fi
if [ "$(stat -c %a "$secret")" != 600 ]; then
  echo "Other users of this cluster could read $secret. Run: chmod 600 $secret" >&2
  exit 2
fi

submissions=("$class"/*)
[ -d "$class" ] || submissions=("$class")

export RUSTUP_TOOLCHAIN=${RUSTUP_TOOLCHAIN:-1.100.1}
# Compute nodes often cannot reach a registry. Everything needed was built or downloaded before.
export CARGO_NET_OFFLINE=true
cargo --quiet checker grade "${submissions[@]}" --course-secret "$secret" "${exercises[@]}" \
  --shard "$SLURM_ARRAY_TASK_ID/$SHARDS" --jobs "${SLURM_CPUS_PER_TASK:-1}" --out "$grades/shard-$SLURM_ARRAY_TASK_ID"
