#!/bin/bash
# Runs one scenario under Slurm, with one rank for each task. See docs/guides/slurm.md.
#
#   sbatch --ntasks 4 --cpus-per-task 8 --time 4:00:00 ranks.sbatch DIR SCENARIO [flags of node --job]
#
# DIR must be shared by all machines. It gets checkpoints/ and results/. SIMNODE names the program.
#
#SBATCH --job-name=simnode
#SBATCH --requeue
#SBATCH --open-mode=append
#SBATCH --signal=TERM@120
set -euo pipefail

if [ $# -lt 2 ] || [ -z "${SLURM_JOB_ID:-}" ]; then
	echo "usage: sbatch --ntasks N ranks.sbatch DIR SCENARIO [flags of node --job]" >&2
	exit 2
fi
dir=$1 scenario=$2 ranks=${SLURM_NTASKS:-$SLURM_JOB_NUM_NODES} cpus=${SLURM_CPUS_PER_TASK:-1}
shift 2
export SIMNODE=${SIMNODE:-simnode} SIMNODE_BATCH_JOB=$SLURM_JOB_ID GOMAXPROCS=$cpus

# Slurm kills the ranks when this script ends, so it must outlast their last checkpoint.
trap : TERM

# address prints the address at which Slurm reaches this machine.
address() {
	local known
	known=$(scontrol show node "$SLURMD_NODENAME" | sed -n 's/.*NodeAddr=\([^ ]*\).*/\1/p') || true
	[[ $known != *:* ]] || known=[$known]
	echo "${known:-$SLURMD_NODENAME}"
}

# rank runs one rank. Only the first, which is on the machine of this script, needs known ports.
rank() {
	local host name=rank-$SLURM_PROCID keys=$1 bind=$2 api=$(($2 + 1))
	shift 2
	host=$(address)
	[ "$SLURM_PROCID" = 0 ] || bind=0 api=0
	exec "$SIMNODE" node --name "$name" --bind "$host:$bind" --api "$host:$api" \
		--data "$(mktemp -dt simnode.XXXXXX)" --gossip-key-file "$keys/gossip.key" \
		--ca "$keys/ca.pem" --cert "$keys/$name.pem" --key "$keys/$name-key.pem" "$@"
}

# Other jobs may share the machine. Linux gives out no ports below 32768 by itself.
first=$(address)
while port=$((20000 + RANDOM % 6000 * 2)); [ -n "$(ss -Hatun "sport = $port or sport = $((port + 1))")" ]; do :; done

# Other users can reach the ports, so each start has keys of its own.
mkdir -p "$dir"
keys=$(mktemp -d "$(realpath "$dir")/keys.XXXXXX")
trap 'rm -rf "$keys"' EXIT
mapfile -t names < <(seq -f 'rank-%.0f' 0 $((ranks - 1)))
"$SIMNODE" certs "${names[@]}" --user me --dir "$keys" --host "${first//[][]/}" >/dev/null
(umask 077 && head -c 32 /dev/urandom | base64 >"$keys/gossip.key")
printf 'to reach this run: export SIMNODE_CLUSTER=%q SIMNODE_CA=%q SIMNODE_CERT=%q SIMNODE_KEY=%q\n' \
	"$first:$((port + 1))" "$keys/ca.pem" "$keys/me.pem" "$keys/me-key.pem"

# Slurm cannot replace a single task, so --wait ends the job a minute after it has lost one.
# --grace leaves a margin to Slurm's default KillWait of 30 s.
# --export hands the tasks this script's variables, also after sbatch --export has named only some.
code=0
srun --export=ALL --ntasks "$ranks" --cpus-per-task "$cpus" --label --kill-on-bad-exit=0 --wait=60 \
	bash -c "$(declare -f address rank); rank \"\$@\"" rank "$keys" "$port" \
	--job "$scenario" --expect "$ranks" --join "$first:$port" --grace 15s \
	--archive "$dir/checkpoints" --out "$dir/results" "$@" || code=$?
trap '' TERM # Slurm's signal must not end the removal of the keys

# 75 means "asked to stop". If the job still counts as running, the time limit is near. Otherwise
# Slurm has already requeued or cancelled it.
if [ $code = 75 ] && [ "$(squeue -h -j "$SLURM_JOB_ID" -o %T)" = RUNNING ]; then
	scontrol requeue "$SLURM_JOB_ID"
fi
exit $code
