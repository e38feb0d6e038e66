//go:build linux

package hosttest

import (
	"os"
	"slices"
	"syscall"
	"testing"
	"time"
)

// failoverLimit names the environment variable that sets the maximum duration of a failover, such
// as 3s.
const failoverLimit = "SIMNODE_FAILOVER_LIMIT"

// TestTakeoverAfterLeaderIsKilled repeatedly kills the leader with SIGKILL during a job of each of
// several models. The leader owns no regions, and restarts with its data. A kill counts once
// another coordinator has taken the job over and simulated time has advanced. The long test kills
// 20 leaders.
func TestTakeoverAfterLeaderIsKilled(t *testing.T) {
	slow(t)
	for i, s := range endlessScenarios(t) {
		kills := 2
		switch {
		case os.Getenv(longTests) != "":
			kills = 20
		case i > 0:
			kills = 1
		}
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			killLeaders(t, s, kills)
		})
	}
}

func killLeaders(t *testing.T, s shipped, kills int) {
	c := newCluster(t, nodeSpecs(5, 3, 0))
	c.useAPIsOf("w0", "w1", "w2")
	c.start()
	job := c.submit(s.file, s.args...)
	c.running()
	var took []time.Duration
	for tries := 0; len(took) < kills; tries++ {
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
		} else if tries > 2*kills {
			t.Fatalf("of %d coordinators that were killed only %d were replaced by another", tries, len(took))
		}
		c.nodes[now.leader].start()
	}
	c.stopAndCompare(job, s)
	t.Logf("%d kills; until simulated time moved on: median %v, most %v", len(took), median(took), slices.Max(took).Round(time.Millisecond))
	checkFailoverLimit(t, took)
}

// checkFailoverLimit fails the test if a failover exceeded the limit in the environment, if one is
// set.
func checkFailoverLimit(t *testing.T, took []time.Duration) {
	t.Helper()
	text := os.Getenv(failoverLimit)
	if text == "" {
		return
	}
	most, err := time.ParseDuration(text)
	if err != nil {
		t.Fatalf("%s: %v", failoverLimit, err)
	}
	if slices.Max(took) > most {
		t.Errorf("a failover took %v, more than %v", slices.Max(took), most)
	}
}

func median(list []time.Duration) time.Duration {
	return slices.Sorted(slices.Values(list))[len(list)/2].Round(time.Millisecond)
}

// TestRunSurvivesASuspendedLeader suspends a leader that owns regions until another is elected. The
// run waits for the suspended node and then continues.
func TestRunSurvivesASuspendedLeader(t *testing.T) {
	slow(t)
	times, pause, least := 2, 2*time.Second, 8*time.Second
	if os.Getenv(longTests) != "" {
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
