#!/bin/bash
# Runs a sweep under Slurm, with one part for each task of a job array. A further array adds parts. See docs/guides/slurm.md.
#
#   sbatch --array 1-50 --cpus-per-task 8 --time 1:00:00 sweep.sbatch DIR SCENARIO [flags of sweep]
#
# DIR must be shared by all machines. It gets the results. SIMNODE names the program.
#
#SBATCH --job-name=simnode-sweep
#SBATCH --ntasks=1
#SBATCH --requeue
#SBATCH --open-mode=append
#SBATCH --signal=TERM@120
set -euo pipefail

parts=${SLURM_ARRAY_TASK_COUNT:-0} cpus=${SLURM_CPUS_PER_TASK:-1}
if [ $# -lt 2 ] || [ "$parts" = 0 ] || ((SLURM_ARRAY_TASK_MIN > 1 || SLURM_ARRAY_TASK_MAX - SLURM_ARRAY_TASK_MIN >= parts)); then
	echo "usage: sbatch --array 1-N sweep.sbatch DIR SCENARIO [flags of sweep]; the array must have no gaps" >&2
	exit 2
fi
dir=$1 scenario=$2
shift 2
export SIMNODE_BATCH_JOB=$SLURM_ARRAY_JOB_ID GOMAXPROCS=$cpus

# Slurm kills the part when this script ends, so it must outlast the storing of the last runs.
trap : TERM

# The signal before the time limit goes only to job steps, so the part is one.
# --export hands the part this script's variables, also after sbatch --export has named only some.
code=0
srun --export=ALL --cpus-per-task "$cpus" "${SIMNODE:-simnode}" sweep "$scenario" \
	--part "$SLURM_ARRAY_TASK_ID/$parts" --merge --out "$dir" "$@" || code=$?

# 75 means "asked to stop". If the task still counts as running, the time limit is near. Otherwise
# Slurm has already requeued or cancelled it. SLURM_JOB_ID may name the whole array.
task=${SLURM_ARRAY_JOB_ID}_$SLURM_ARRAY_TASK_ID
if [ $code = 75 ] && [ "$(squeue -h -j "$task" -o %T)" = RUNNING ]; then
	scontrol requeue "$task"
fi
exit $code
