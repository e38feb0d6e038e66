package chaos

import (
	"context"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sim"
)

// frequentCheckpoints configures very frequent checkpoints.
func frequentCheckpoints(_ *stream, s *settings) {
	s.jobs[0].checkpoints = control.Checkpoints{Every: 20, EverySim: sim.Second, KeepLast: 2}
	s.store, s.sync = 3*time.Millisecond, 10*time.Millisecond
	s.config.RetryAfter = 100 * time.Millisecond
}

// allNodesWork is like frequentCheckpoints, and also makes every node both coordinate and work.
func allNodesWork(r *stream, s *settings) {
	frequentCheckpoints(r, s)
	for i := range s.roles {
		s.roles[i] = control.Both
	}
	s.jobs[0].nodes = len(s.roles)
}

// shots returns a plan that kills a process with the given role in each of the given phases.
func shots(who role, when ...phase) func(*stream, *plan) {
	return func(r *stream, p *plan) {
		for _, x := range when {
			p.faults = append(p.faults, fault{kind: snipe, role: who, phase: x, saved: true, by: 20 * time.Second, lasts: r.in(100*time.Millisecond, time.Second)})
		}
	}
}

func (w *world) kills(who role, when phase) uint64 { return w.truth.kills[who][when] }

func TestEveryRoleInEveryPhase(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	if testing.Short() {
		t.Skip("it takes long with the race detector")
	}
	refs := newReferences()
	for who := range roles {
		for when := range phases {
			killed, restored, seed := uint64(0), uint64(0), uint64(0)
			for ; seed < 60 && (killed == 0 || restored == 0); seed++ {
				w := scene{settings: allNodesWork, plan: shots(who, when)}.world(seed, refs)
				w.run()
				if w.wrong != "" {
					t.Fatalf("%s in %s, seed %d: %s", who, when, seed, w.wrong)
				}
				killed += w.kills(who, when)
				restored += w.truth.restores
			}
			t.Logf("%s in %s: %d seeds", who, when, seed)
			if killed == 0 || restored == 0 {
				t.Errorf("%s in %s: killed %d times, %d restores", who, when, killed, restored)
			}
		}
	}
}

// The default seeds kill every role in every phase.
func TestPairsOfSeeds(t *testing.T) {
	t.Parallel()
	if os.Getenv("SIMNODE_LONG_TESTS") != "1" {
		t.Skip("SIMNODE_LONG_TESTS is not 1")
	}
	r := Campaign(context.Background(), Options{Seeds: 1000})
	check(t, r)
	r.Counts.Kills.Each(func(who, when string, n uint64) {
		if n == 0 {
			t.Errorf("%s is never killed in %s", who, when)
		}
	})
	for i, n := range r.Counts.all() {
		if *n == 0 && n != &r.Counts.Surrendered && n != &r.Counts.Older {
			t.Errorf("count %d of %+v is 0", i, r.Counts)
		}
	}
}

func restores(w *world) uint64 { return w.truth.restores }
func commits(w *world) uint64  { return w.truth.commits }

func TestJobRecoversFromKilledNode(t *testing.T) {
	t.Parallel()
	list := scene{settings: frequentCheckpoints, plan: func(r *stream, p *plan) {
		for range 4 {
			p.again(r, 1, 3*time.Second, fault{kind: crash, a: sceneLeaders + r.n(sceneWorkers), lasts: r.in(0, time.Second)})
		}
	}}.run(t)
	some(t, list, "restores", restores)
}

func TestNodeKilledDuringCheckpoint(t *testing.T) {
	t.Parallel()
	list := scene{settings: frequentCheckpoints, plan: shots(plainNode, inCut, inWriting, inCopying, inCommitting)}.run(t)
	some(t, list, "restores", restores)
	some(t, list, "checkpoints", commits)
}

func TestNodeKilledDuringCommit(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	for _, who := range []role{plainNode, coordinatorNode, recorderNode} {
		list := scene{settings: frequentCheckpoints, plan: shots(who, inCommitting, inCommitting)}.run(t)
		some(t, list, "killed", func(w *world) uint64 { return w.kills(who, inCommitting) })
	}
}

// A node and its partner die. If both restart in time, the job continues. Otherwise it is
// suspended, names them, and continues when they are back.
func TestNodeAndPartnerDie(t *testing.T) {
	t.Parallel()
	list := scene{settings: frequentCheckpoints, plan: shots(partnerNode, inRunning)}.run(t)
	some(t, list, "restores", restores)
	list = scene{
		settings: func(r *stream, s *settings) {
			frequentCheckpoints(r, s)
			s.config.HolderWait = 3 * time.Second
		},
		plan: func(r *stream, p *plan) {
			at := r.in(time.Second, 2*time.Second)
			p.faults = append(p.faults, fault{kind: crash, a: sceneLeaders, at: at, lasts: 30 * time.Second}, fault{kind: crash, a: sceneLeaders + 1, at: at, lasts: 30 * time.Second})
		},
	}.run(t)
	some(t, list, "jobs that were set aside", func(w *world) uint64 { return w.lastingCounts.SetAside })
	none(t, list, "jobs that failed", func(w *world) uint64 { return w.surrendered })
	for _, w := range list {
		for _, state := range w.log.states {
			j := state.Job("job-1")
			if j != nil && j.Phase == control.Suspended && !strings.Contains(j.By, "it needs node n3 or n4") {
				t.Errorf("seed %d: %s", w.seed, j.By)
			}
		}
	}
}

// With an archive, the job does not wait for a lost node and its partner.
func TestArchiveReplacesLostNodeAndPartner(t *testing.T) {
	t.Parallel()
	list := scene{
		settings: func(r *stream, s *settings) {
			frequentCheckpoints(r, s)
			s.archive, s.config.ArchiveAfter, s.config.HolderWait = 20*time.Millisecond, 100*time.Millisecond, 3*time.Second
		},
		plan: func(r *stream, p *plan) {
			at := r.in(time.Second, 2*time.Second)
			p.faults = append(p.faults, fault{kind: wipe, a: sceneLeaders, at: at, lasts: 30 * time.Second}, fault{kind: wipe, a: sceneLeaders + 1, at: at, lasts: 30 * time.Second})
		},
	}.run(t)
	some(t, list, "parts read from the archive", func(w *world) uint64 { return w.archive.read })
	none(t, list, "jobs that failed", func(w *world) uint64 { return w.surrendered })
}

func TestSecondFailureDuringRestore(t *testing.T) {
	tier.Full(t)
	if testing.Short() {
		t.Skip("several scenes with many checkpoints")
	}
	t.Parallel()
	for _, who := range []role{plainNode, coordinatorNode, recorderNode} {
		list := scene{settings: frequentCheckpoints, plan: shots(who, inRestoring, inRestoring, inRestoring)}.run(t)
		some(t, list, "killed", func(w *world) uint64 { return w.kills(who, inRestoring) })
		some(t, list, "restores", restores)
	}
}

// All processes die at once, and all restart.
func TestJobRecoversAfterAllNodesKilled(t *testing.T) {
	t.Parallel()
	list := scene{settings: frequentCheckpoints, plan: func(r *stream, p *plan) {
		at := r.in(500*time.Millisecond, 2*time.Second)
		for i := range sceneLeaders + sceneWorkers {
			p.faults = append(p.faults, fault{kind: crash, a: i, at: at, lasts: r.in(100*time.Millisecond, time.Second)})
		}
	}}.run(t)
	some(t, list, "restores", restores)
}

func TestFullDiskAbandonsCheckpoint(t *testing.T) {
	t.Parallel()
	list := scene{settings: frequentCheckpoints, plan: func(r *stream, p *plan) {
		p.again(r, 2, time.Second, fault{kind: full, a: sceneLeaders + r.n(sceneWorkers), lasts: time.Second})
	}}.run(t)
	noneLost(t, list)
	some(t, list, "parts given up", func(w *world) uint64 { return w.truth.abandoned })
	some(t, list, "checkpoints", commits)
}

// Unsynced data is lost or torn, and is never mistaken for committed data.
func TestTornWriteIsNeverRestored(t *testing.T) {
	t.Parallel()
	list := scene{settings: frequentCheckpoints, plan: func(r *stream, p *plan) {
		shots(plainNode, inWriting, inCopying, inWriting)(r, p)
		shots(recorderNode, inWriting)(r, p)
	}}.run(t)
	some(t, list, "killed while writing", func(w *world) uint64 { return w.kills(plainNode, inWriting) + w.kills(recorderNode, inWriting) })
	some(t, list, "restores", restores)
}

// flips repeatedly corrupts the stored parts of one node, and restarts that node.
func flips(r *stream, p *plan) {
	a := sceneLeaders + r.n(sceneWorkers)
	p.again(r, 40, 2*time.Second, fault{kind: flip, a: a})
	p.again(r, 3, 2*time.Second, fault{kind: crash, a: a, lasts: 200 * time.Millisecond})
}

func TestCorruptPartIsReadFromOtherCopy(t *testing.T) {
	t.Parallel()
	list := scene{settings: frequentCheckpoints, plan: flips}.run(t)
	some(t, list, "parts found bad", func(w *world) uint64 { return w.truth.unfit })
	some(t, list, "restores", restores)
	none(t, list, "jobs that failed", func(w *world) uint64 { return w.surrendered })
}

func TestStaleOrForeignDiskIsDetected(t *testing.T) {
	tier.Full(t)
	if testing.Short() {
		t.Skip("several scenes with many checkpoints")
	}
	t.Parallel()
	list := scene{rare: true, settings: frequentCheckpoints, plan: func(r *stream, p *plan) {
		p.again(r, 2, time.Second, fault{kind: stale, a: sceneLeaders + 1, lasts: time.Second})
	}}.run(t)
	some(t, list, "parts found bad", func(w *world) uint64 { return w.truth.unfit })
	none(t, list, "jobs that failed", func(w *world) uint64 { return w.surrendered })
	// A node gets a copy of another node's disk. Only the first node loses its data.
	list = scene{rare: true, settings: frequentCheckpoints, plan: func(r *stream, p *plan) {
		p.again(r, 1, time.Second, fault{kind: foreign, a: sceneLeaders + 1, b: sceneLeaders, lasts: 300 * time.Millisecond})
	}}.run(t)
	some(t, list, "parts found bad", func(w *world) uint64 { return w.truth.unfit })
	none(t, list, "jobs that failed", func(w *world) uint64 { return w.surrendered })
}

func TestJobRecoversFromWipedDisk(t *testing.T) {
	t.Parallel()
	list := scene{settings: frequentCheckpoints, plan: func(r *stream, p *plan) {
		p.again(r, 2, 2*time.Second, fault{kind: wipe, a: sceneLeaders + 1, lasts: 300 * time.Millisecond})
	}}.run(t)
	some(t, list, "parts found bad", func(w *world) uint64 { return w.truth.unfit })
	some(t, list, "restores", restores)
	none(t, list, "jobs that failed", func(w *world) uint64 { return w.surrendered })
}

// none fails the test if count is positive in any world.
func none(t *testing.T, list []*world, what string, count func(w *world) uint64) {
	t.Helper()
	for _, w := range list {
		if n := count(w); n > 0 {
			t.Errorf("seed %d: %s: %d", w.seed, what, n)
		}
	}
}

// A job recovers on fewer nodes, on one node, and on other nodes than before.
func TestRecoveryOnOtherNumberOfNodes(t *testing.T) {
	tier.Full(t)
	if testing.Short() {
		t.Skip("several scenes with many checkpoints")
	}
	t.Parallel()
	sizes := map[int]int{}
	for _, gone := range [][]int{{0, 2}, {1}, {}} {
		list := scene{
			rare: true,
			settings: func(r *stream, s *settings) {
				frequentCheckpoints(r, s)
				if len(gone) > 0 {
					s.jobs[0].nodes = 2
				}
			},
			plan: func(r *stream, p *plan) {
				at := r.in(time.Second, 2*time.Second)
				for k, x := range gone {
					// Crash them one after the other, so that the second node's part has a copy.
					p.faults = append(p.faults, fault{kind: crash, a: sceneLeaders + x, at: at + time.Duration(k)*8*time.Second, lasts: 20 * time.Second})
				}
				p.again(r, 1, 12*time.Second, fault{kind: crash, a: sceneLeaders + 1, lasts: 100 * time.Millisecond})
			},
		}.run(t)
		for _, w := range list {
			for _, j := range w.truth.list {
				if j.job.Restore != nil && !slices.Contains(j.tasks, nil) || j.finish != nil {
					sizes[len(j.job.Members)]++
				}
			}
		}
	}
	for n := 1; n <= sceneWorkers; n++ {
		if sizes[n] == 0 {
			t.Errorf("no job went on with %d nodes: %v", n, sizes)
		}
	}
}

// Nodes leave and rejoin in each phase of a checkpoint and during migration. The log decides the
// members of each epoch: no process takes part in an epoch that does not name its boot ID.
func TestNodesLeaveAndRejoinInEveryPhase(t *testing.T) {
	tier.Full(t)
	if testing.Short() {
		t.Skip("several scenes with many checkpoints")
	}
	t.Parallel()
	for _, when := range []phase{inCut, inWriting, inCopying, inCommitting, inMigrating} {
		list := scene{settings: allNodesWork, plan: func(r *stream, p *plan) {
			for range 4 {
				p.faults = append(p.faults, drawLeave(r, sceneLeaders+sceneWorkers, 3*time.Second, when))
			}
		}}.run(t)
		some(t, list, "left in "+when.String(), func(w *world) uint64 { return w.truth.left[when] })
		some(t, list, "joined in "+when.String(), func(w *world) uint64 { return w.truth.joined[when] })
		some(t, list, "restores", restores)
	}
}

// With only one checkpoint kept and frequent kills, pruning never removes a checkpoint that is
// being restored.
func TestPruningSparesCheckpointBeingRestored(t *testing.T) {
	t.Parallel()
	list := scene{
		settings: func(r *stream, s *settings) {
			frequentCheckpoints(r, s)
			s.jobs[0].checkpoints.KeepLast = 1
		},
		plan: func(r *stream, p *plan) {
			shots(plainNode, inRestoring, inCommitting, inRunning)(r, p)
			p.again(r, 5, 3*time.Second, fault{kind: lag, a: sceneLeaders + r.n(sceneWorkers), lasts: 500 * time.Millisecond})
		},
	}.run(t)
	some(t, list, "restores", restores)
	none(t, list, "parts found bad", func(w *world) uint64 { return w.truth.unfit })
}

// Suspended jobs resume later.
func TestSuspend(t *testing.T) {
	t.Parallel()
	list := scene{settings: frequentCheckpoints, plan: func(r *stream, p *plan) {
		p.again(r, 2, 2*time.Second, fault{kind: suspend})
		p.again(r, 1, 3*time.Second, fault{kind: crash, a: sceneLeaders + r.n(sceneWorkers), lasts: time.Second})
	}}.run(t)
	some(t, list, "recoveries", func(w *world) uint64 { return w.recoveries })
	some(t, list, "restores", restores)
}

// Senders, receivers, both, and other nodes are killed while entities are in flight, at cuts and in
// restores onto other members.
func TestNodeKilledDuringMigration(t *testing.T) {
	tier.Full(t)
	if testing.Short() {
		t.Skip("several scenes with many checkpoints")
	}
	t.Parallel()
	reads := uint64(0)
	for who := range roles {
		if who != plainNode && !tier.IsSlow() {
			continue // TestEveryRoleInEveryPhase kills the other roles during migration too
		}
		list := scene{rare: true, settings: allNodesWork, plan: shots(who, inMigrating, inMigrating, inMigrating)}.run(t)
		some(t, list, "killed", func(w *world) uint64 { return w.kills(who, inMigrating) })
		some(t, list, "restores", restores)
		some(t, list, "killed with something on the way from them", func(w *world) uint64 { return w.truth.sources })
		some(t, list, "killed with something on the way to them", func(w *world) uint64 { return w.truth.targets })
		some(t, list, "entities that came to other members", func(w *world) uint64 { return w.truth.migrated })
		for _, w := range list {
			reads += w.truth.reads
		}
	}
	if reads == 0 {
		t.Error("nobody was killed while a restore brought entities to other members")
	}
}
