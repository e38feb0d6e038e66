//go:build linux

package hosttest

import (
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
)

// BenchmarkFailover measures the time from a SIGKILL of the leader until another coordinator has
// taken the job over and simulated time has advanced. The leader owns no regions, and restarts with
// its data. The job must end with the results of an undisturbed run.
//
//	go test ./internal/testing/hosttest -run XXX -bench Failover -benchtime 20x
//
// On two EPYC cores, the median is 0.8 s, and the longest of ten times is 1.03 s.
func BenchmarkFailover(b *testing.B) {
	for _, s := range endlessScenarios(b) {
		b.Run(s.name, func(b *testing.B) { killLeaders(b, s) })
	}
}

func killLeaders(b *testing.B, s shipped) {
	c := newCluster(b, nodeSpecs(5, 3, 0))
	c.useAPIsOf("w0", "w1", "w2")
	c.start()
	job := c.submit(s.file, s.args...)
	c.running()
	var took []time.Duration
	for tries := 0; len(took) < b.N; tries++ {
		now := c.waitProgress(0, 0)
		before := map[string]float64{}
		for _, m := range c.list {
			before[m.name] = c.metrics(m.name)["takeovers_total"]
		}
		began := time.Now()
		c.kill(now.leader)
		next := c.waitProgress(now.term, 0)
		c.waitProgress(next.term-1, next.at)
		// The kill does not count if leadership had already changed before it.
		if next.takeovers > before[next.leader] {
			took = append(took, time.Since(began))
		} else if tries > 2*b.N+2 {
			b.Fatalf("of %d coordinators that were killed only %d were replaced by another", tries, len(took))
		}
		c.nodes[now.leader].start()
	}
	c.stopAndCompare(job, s)
	slices.Sort(took)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(took[len(took)/2].Seconds(), "median-s")
	b.ReportMetric(took[len(took)-1].Seconds(), "longest-s")
}

// TestRunSurvivesASuspendedLeader suspends a leader that owns regions until another is elected. The
// run waits for the suspended node and then continues.
func TestRunSurvivesASuspendedLeader(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	times, pause, least := 2, 2*time.Second, 8*time.Second
	if tier.IsLong() {
		times, pause, least = 5, 5*time.Second, 30*time.Second
	}
	c := newCluster(t, nodeSpecs(0, 0, 3))
	file := c.scenario(pacedPhold(200, least))
	want := c.alone(file)
	c.start()
	job := c.submit(file)
	for k := range times {
		c.useAPIsOf("b0", "b1", "b2")
		c.reach((float64(k) + 0.5) / float64(times+1))
		leader := c.leader("")
		others := slices.DeleteFunc([]string{"b0", "b1", "b2"}, func(n string) bool { return n == leader })
		c.useAPIsOf(others...)
		c.nodes[leader].signal(syscall.SIGSTOP)
		time.Sleep(pause)
		if next := c.leader(leader); next == leader {
			t.Errorf("%s is stopped and still leads", leader)
		}
		c.nodes[leader].signal(syscall.SIGCONT)
		c.waitAdvance()
	}
	c.useAPIsOf("b0", "b1", "b2")
	c.same(job, want)
}
