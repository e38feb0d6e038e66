//go:build linux

package hosttest

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
)

// frequentCheckpoints returns the flags for very frequent checkpoints.
func frequentCheckpoints() []string { return []string{"--checkpoint-every", "200ms"} }

// leisurely returns the flags for a pace at which an endless scenario leaves the processors to
// others while a test waits.
func leisurely() []string { return []string{"--pace", "10"} }

// saved waits until the given fraction of the job is complete and it has a checkpoint.
func (c *cluster) saved(part float64) {
	c.t.Helper()
	c.reach(part)
	c.job(func(j *jobStatus) bool { return j.Checkpoint.Number > 0 })
}

// kill kills nodes with SIGKILL.
func (c *cluster) kill(names ...string) {
	for _, name := range names {
		c.nodes[name].kill()
	}
}

// TestRecoveryAfterANodeIsKilled kills and restarts a member, and then the leader, which is also
// the recorder. The job recovers from its last checkpoint, and ends with the same results and files
// as a run in one process.
func TestRecoveryAfterANodeIsKilled(t *testing.T) {
	tier.Slow(t)
	lengthy(t)
	c := newCluster(t, nodeSpecs(0, 0, 3))
	file := c.scenario(pacedPhold(400, 8*time.Second))
	want := c.alone(file)
	c.start()
	job := c.submit(file, frequentCheckpoints()...)
	for i, name := range []string{"b2", ""} {
		c.reach(0.1 + 0.2*float64(i))
		if name == "" {
			name = c.leader("")
		}
		c.kill(name)
		c.waitAdvance()
		c.nodes[name].start()
	}
	c.same(job, want)
}

// BenchmarkRecovery measures how long a job with a million entities on four nodes stalls when a
// node is killed: first a member that does not lead, then the leader.
//
//	go test ./internal/testing/hosttest -run XXX -bench Recovery -benchtime 1x
//
// On two EPYC cores, over four trials, the seconds divide as follows:
//
//	                     member  leader
//	process teardown     0.06    0.06
//	election                     0.6
//	failure detection    0.3     0.3
//	new epoch and setup  0.2     0.25
//	checkpoint restore   0.8     1.05
//	first grants         0.1     0.15
func BenchmarkRecovery(b *testing.B) {
	c := newCluster(b, nodeSpecs(0, 0, 4))
	s := endlessScenarios(b)[0]
	if !testing.Short() {
		s.args = append(s.args, "--set", "params.entities=1000000")
	}
	c.start()
	job := c.submit(s.file, append(slices.Clone(s.args), "--checkpoint-every", "5s")...)
	all := []string{"b0", "b1", "b2", "b3"}
	c.waitMembers(all...)
	var took [2]time.Duration
	for i := range 2 * b.N {
		victim := c.waitProgress(0, 0).leader
		if i%2 == 0 {
			victim = all[(slices.Index(all, victim)+1)%len(all)]
		}
		began := time.Now()
		c.kill(victim)
		c.recovered(i + 1)
		took[i%2] += time.Since(began)
		c.nodes[victim].start()
		c.waitAlive(victim)
		saved := c.job(func(*jobStatus) bool { return true }).Checkpoint.Number
		c.job(func(j *jobStatus) bool { return j.Checkpoint.Number > saved })
	}
	c.stopAndCompare(job, s)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(took[0].Seconds()/float64(b.N), "s/member")
	b.ReportMetric(took[1].Seconds()/float64(b.N), "s/leader")
}

// recovered waits until the last job has had the given number of recoveries, and simulated time has
// increased twice since. The first increase may only be the jump from zero to the checkpoint.
func (c *cluster) recovered(times int) {
	c.t.Helper()
	last, grown := -1.0, 0
	if !poll(func() bool {
		for _, m := range c.list {
			if !c.nodes[m.name].alive() {
				continue
			}
			now := c.metrics(m.name)
			at, gives := now["simulated_seconds"]
			if !gives || now["leader"] == 0 || now["recoveries"] < float64(times) {
				continue
			}
			if last >= 0 && at > last {
				grown++
			}
			if last = at; grown == 2 {
				return true
			}
		}
		return false
	}) {
		c.t.Fatalf("the job has not gone on after loss %d", times)
	}
}

// TestRecoveryAfterMemberAndPartnerAreKilled kills a member and its partner together. The job waits
// until one of them returns.
func TestRecoveryAfterMemberAndPartnerAreKilled(t *testing.T) {
	t.Parallel()
	long(t, "20 s")
	c := newCluster(t, nodeSpecs(1, 3, 0))
	file := c.scenario(pacedPhold(400, 6*time.Second))
	want := c.alone(file)
	c.useAPIsOf("c0", "w2")
	c.start()
	job := c.submit(file, frequentCheckpoints()...)
	c.saved(0.3)
	c.kill("w0", "w1")
	time.Sleep(5 * time.Second)
	c.nodes["w1"].start()
	c.same(job, want)
}

// TestRecoveryAfterAllNodesAreKilled kills all nodes at once and restarts them. The job recovers
// from its last checkpoint.
func TestRecoveryAfterAllNodesAreKilled(t *testing.T) {
	tier.Full(t)
	lengthy(t)
	c := newCluster(t, nodeSpecs(0, 0, 3))
	file := c.scenario(pacedPhold(400, 6*time.Second))
	want := c.alone(file)
	c.start()
	job := c.submit(file, frequentCheckpoints()...)
	c.saved(0.3)
	all := []string{"b0", "b1", "b2"}
	c.kill(all...)
	for _, name := range all {
		c.nodes[name].start()
	}
	c.same(job, want)
}

// TestRecoveryUsesPartnersOfDamagedParts corrupts one node's checkpoints and deletes another's
// while all nodes are down. The recovery uses their partners' copies.
func TestRecoveryUsesPartnersOfDamagedParts(t *testing.T) {
	t.Parallel()
	long(t, "25 s")
	c := newCluster(t, nodeSpecs(0, 0, 4))
	file := c.scenario(pacedPhold(400, 6*time.Second))
	want := c.alone(file)
	c.start()
	job := c.submit(file, frequentCheckpoints()...)
	c.saved(0.3)
	all := []string{"b0", "b1", "b2", "b3"}
	c.kill(all...)
	c.damage("b1", job)
	if err := os.RemoveAll(filepath.Join(c.dir, "data-b3", "checkpoints")); err != nil {
		t.Fatal(err)
	}
	for _, name := range all {
		c.nodes[name].start()
	}
	c.same(job, want)
}

// damage flips a bit in the middle of every file of a node's store.
func (c *cluster) damage(node, job string) {
	c.t.Helper()
	files, err := filepath.Glob(filepath.Join(c.dir, "data-"+node, "checkpoints", job, "store", "db", "*"))
	if err != nil || len(files) == 0 {
		c.t.Fatalf("%d files, %v", len(files), err)
	}
	for _, name := range files {
		data, err := os.ReadFile(name)
		if err != nil {
			c.t.Fatal(err)
		}
		if len(data) == 0 {
			continue
		}
		data[len(data)/2] ^= 4
		if err := os.WriteFile(name, data, 0o600); err != nil {
			c.t.Fatal(err)
		}
	}
}

// waitMembers waits until the last job has exactly the named members, and has committed a
// checkpoint with them. Each part of that checkpoint is then also on its partner.
func (c *cluster) waitMembers(names ...string) {
	c.t.Helper()
	began := c.job(func(j *jobStatus) bool { return j.on(names...) })
	c.job(func(j *jobStatus) bool {
		return j.on(names...) && j.Checkpoint.Number > began.Checkpoint.Number
	})
}

// waitAlive waits until the cluster lists the named nodes as alive.
func (c *cluster) waitAlive(names ...string) {
	c.t.Helper()
	var out []byte
	if !poll(func() bool {
		var err error
		if out, err = c.query("nodes", "-o", "json"); err != nil {
			return false
		}
		var reply struct {
			Nodes []struct {
				Name  string `json:"name"`
				State string `json:"state"`
			} `json:"nodes"`
		}
		if err := json.Unmarshal(out, &reply); err != nil {
			c.t.Fatalf("%v in %s", err, out)
		}
		missing := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
			for _, n := range reply.Nodes {
				if n.Name == name && n.State == "alive" {
					return true
				}
			}
			return false
		})
		return len(missing) == 0
	}) {
		c.t.Fatalf("not all of %q are there:\n%s", names, out)
	}
}

// leave shuts nodes down gracefully with SIGTERM, and waits for them to exit.
func (c *cluster) leave(names ...string) {
	c.t.Helper()
	for _, name := range names {
		p := c.nodes[name]
		p.signal(syscall.SIGTERM)
		_ = p.cmd.Wait() // The exit code may be non-zero.
		p.cmd = nil
	}
}

// TestJobContinuesOnAnotherNumberOfNodes continues a job on twice as many nodes, then on one fewer,
// on one more, and finally on a single node. New nodes join, and others are killed or leave.
func TestJobContinuesOnAnotherNumberOfNodes(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	c := newCluster(t, nodeSpecs(1, 6, 0))
	c.useAPIsOf("c0")
	lose := c.leave
	if tier.IsLong() {
		lose = func(names ...string) { c.t.Helper(); c.kill(names...) }
	}
	s := endlessScenarios(t)[0]
	c.start("c0", "w0", "w1")
	job := c.submit(s.file, slices.Concat(s.args, leisurely(), frequentCheckpoints(), []string{"--nodes", "2", "--regions", "12"})...)
	c.waitMembers("w0", "w1")
	c.start("w2", "w3", "w4")
	c.waitAlive("w2", "w3", "w4")
	lose("w0")
	c.waitMembers("w1", "w2", "w3", "w4") // twice as many
	c.kill("w2")
	c.waitMembers("w1", "w3", "w4") // one less
	c.nodes["w0"].start()
	c.start("w5")
	c.waitAlive("w0", "w5")
	lose("w1")
	c.waitMembers("w0", "w3", "w4", "w5") // one more
	for i, name := range []string{"w5", "w4", "w3"} {
		lose(name)
		c.waitMembers([]string{"w0", "w3", "w4"}[:3-i]...)
	}
	c.stopAndCompare(job, s)
}

// TestNodesJoinAgain checks that a lost member can become a member again, both with its data and
// with an empty data directory, and that the job can then recover from its checkpoint parts.
func TestNodesJoinAgain(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	c := newCluster(t, nodeSpecs(1, 3, 0))
	c.useAPIsOf("c0")
	s := endlessScenarios(t)[0]
	c.start()
	job := c.submit(s.file, slices.Concat(s.args, leisurely(), frequentCheckpoints())...)
	c.waitMembers("w0", "w1", "w2")
	c.kill("w2")
	c.waitMembers("w0", "w1")
	c.nodes["w2"].start()
	c.waitAlive("w2")
	c.leave("w1")
	c.waitMembers("w0", "w2")
	if err := os.RemoveAll(filepath.Join(c.dir, "data-w1")); err != nil {
		t.Fatal(err)
	}
	c.nodes["w1"].start()
	c.waitAlive("w1")
	c.leave("w0")
	c.waitMembers("w1", "w2")
	c.kill("w2")
	c.waitMembers("w1")
	c.stopAndCompare(job, s)
}

// refused returns the number of messages that the nodes have refused because they came from another
// epoch, term or process.
func (c *cluster) refused(nodes ...string) (n float64) {
	for _, name := range nodes {
		n += c.metrics(name)["refused_total"]
	}
	return n
}

// TestSuspendedMemberRejoins suspends a member until the others have recovered without it,
// and for at least 30 s in the long test. When it continues, its stale messages are refused, and it
// becomes a member again.
func TestSuspendedMemberRejoins(t *testing.T) {
	tier.Full(t)
	lengthy(t)
	pause := time.Duration(0)
	if tier.IsLong() {
		pause = 30 * time.Second
	}
	c := newCluster(t, nodeSpecs(3, 3, 0))
	s := endlessScenarios(t)[0]
	others := []string{"c0", "c1", "c2", "w0", "w1"}
	c.useAPIsOf("c0", "c1", "c2")
	c.start()
	job := c.submit(s.file, slices.Concat(s.args, leisurely(), frequentCheckpoints())...)
	c.waitMembers("w0", "w1", "w2")
	c.nodes["w2"].signal(syscall.SIGSTOP)
	stopped := time.Now()
	c.waitMembers("w0", "w1")
	time.Sleep(time.Until(stopped.Add(pause)))
	before := c.refused(others...)
	c.nodes["w2"].signal(syscall.SIGCONT)
	c.waitAlive("w2")
	now := c.waitProgress(0, 0)
	c.waitProgress(now.term-1, now.at) // The job still advances.
	t.Logf("%v messages were refused", c.refused(others...)-before)
	c.job(func(j *jobStatus) bool { return j.on("w0", "w1", "w2") && j.Recoveries == 1 })
	c.stopAndCompare(job, s)
	file := c.scenario(phold(200, "60 s"))
	want := c.alone(file)
	c.same(c.submit(file, "--nodes", "3"), want)
	c.job(func(j *jobStatus) bool { return j.on("w0", "w1", "w2") })
}

// TestReplacedProcessDoesNotDisturbTheJob suspends a node, starts another process with its name at
// another address, and lets the first continue. The job that the replacement has joined is not
// disturbed.
func TestReplacedProcessDoesNotDisturbTheJob(t *testing.T) {
	t.Parallel()
	long(t, "25 s")
	c := newCluster(t, append(nodeSpecs(3, 2, 0), nodeSpec{"w2", "worker"}))
	s := endlessScenarios(t)[0]
	c.useAPIsOf("c0", "c1", "c2")
	c.start()
	job := c.submit(s.file, slices.Concat(s.args, frequentCheckpoints())...)
	c.waitMembers("w0", "w1", "w2")
	zombie := c.nodes["w2"]
	zombie.signal(syscall.SIGSTOP)
	c.waitMembers("w0", "w1")

	again := &process{t: t, dir: c.dir, name: "w2-again", program: program()}
	for _, a := range zombie.args {
		a = strings.ReplaceAll(a, c.address[5]+":", strings.TrimSuffix(c.address[5], "6")+"99:")
		again.args = append(again.args, strings.ReplaceAll(a, "data-w2", "data-w2-again"))
	}
	again.start()
	c.waitAlive("w2")
	c.leave("w1") // a handover, not a recovery
	c.waitMembers("w0", "w2")
	zombie.signal(syscall.SIGCONT)
	time.Sleep(time.Second)
	now := c.waitProgress(0, 0)
	c.waitProgress(now.term-1, now.at)
	c.job(func(j *jobStatus) bool { return j.on("w0", "w2") && j.Recoveries == 1 })
	c.stopAndCompare(job, s)
	t.Logf("the replacement says\n%s\nthe zombie says\n%s", last(again.log()), last(zombie.log()))
}

func last(text string) string { return text[max(0, len(text)-1500):] }
