//go:build linux

package hosttest

import (
	"bufio"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// shipped is a shipped scenario, with arguments that make it small.
type shipped struct {
	name, file string
	args       []string
}

// smallScenarios returns shipped scenarios that are small enough for tests on a slow network.
func smallScenarios(t testing.TB) []shipped {
	return []shipped{
		{"airspace", source(t, "airspace-us"), []string{"--end", "3 min", "--set", "params.traffic=0.05"}},
		{"life", source(t, "life-r-pentomino"), []string{"--set", "params.generations=20", "--set", "params.report=[0,20]",
			"--set", "params.width=60", "--set", "params.height=60", "--set", "params.column=28", "--set", "params.row=28"}},
		{"phold", source(t, "phold"), []string{"--end", "3 s", "--set", "params.entities=400"}},
	}
}

// endlessScenarios returns small shipped scenarios whose end no test reaches.
func endlessScenarios(t testing.TB) []shipped {
	return []shipped{
		{"phold", source(t, "phold"), []string{"--end", "36500 d", "--set", "params.entities=400"}},
		{"airspace", source(t, "airspace-us"), []string{"--end", "36500 d", "--set", "params.traffic=0.05"}},
		{"life", source(t, "life-r-pentomino"), []string{"--set", "params.generations=100000000", "--set", "params.report=[]",
			"--set", "params.width=60", "--set", "params.height=60", "--set", "params.column=28", "--set", "params.row=28"}},
	}
}

// source returns the absolute path of a shipped scenario.
func source(t testing.TB, name string) string {
	t.Helper()
	path, err := filepath.Abs("../../../scenarios/" + name + ".yaml")
	if err == nil {
		_, err = os.Stat(path)
	}
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// metrics returns a node's counters and gauges, each summed over its labels, or nil if the node
// does not respond. It uses plain HTTP.
func (c *cluster) metrics(node string) map[string]float64 {
	i := slices.IndexFunc(c.list, func(m nodeSpec) bool { return m.name == node })
	out, err := get(c.t.Context(), "http://"+c.address[i]+apiPort+"/metrics")
	if err != nil {
		return nil
	}
	all := map[string]float64{}
	for in := bufio.NewScanner(strings.NewReader(out)); in.Scan(); {
		fields := strings.Fields(in.Text())
		if len(fields) < 2 || fields[0] == "#" {
			continue
		}
		name, _, _ := strings.Cut(strings.TrimPrefix(fields[0], "simnode_"), "{")
		v, err := strconv.ParseFloat(fields[len(fields)-1], 64)
		if err != nil {
			c.t.Fatalf("%s: %v", in.Text(), err)
		}
		all[name] += v
	}
	return all
}

// leaderSample is a sample of the leader's metrics: its term, the job's simulated time in seconds,
// and its number of takeovers.
type leaderSample struct {
	leader              string
	term, at, takeovers float64
}

// waitProgress waits until a leader of a later term than term has advanced the last job beyond the
// simulated time at, in seconds.
func (c *cluster) waitProgress(term, at float64) (sample leaderSample) {
	c.t.Helper()
	if !poll(func() bool {
		for _, m := range c.list {
			if m.role == "worker" || !c.nodes[m.name].alive() {
				continue
			}
			now := c.metrics(m.name)
			if s, gives := now["simulated_seconds"]; gives && now["leader"] > 0 && now["term"] > term && s > at {
				sample = leaderSample{m.name, now["term"], s, now["takeovers_total"]}
				return true
			}
		}
		return false
	}) {
		c.t.Fatalf("no coordinator after term %v has the job beyond %v s", term, at)
	}
	return sample
}

// running waits until the last job is in the phase "running".
func (c *cluster) running() {
	c.t.Helper()
	c.until("the job to run", func(s *status) bool { return len(s.Jobs) > 0 && s.Jobs[len(s.Jobs)-1].Phase == "running" })
}

// stopAndCompare stops a job and compares it with a run in one process that ends at the same
// simulated time.
func (c *cluster) stopAndCompare(job string, s shipped) {
	c.t.Helper()
	if _, err := c.ask(c.t.Context(), "stop", job); err != nil {
		c.t.Fatal(err)
	}
	out := c.watch(job)
	var end struct {
		Time        float64 `json:"end_time_s"`
		Interrupted bool    `json:"interrupted"`
	}
	if err := json.Unmarshal(out, &end); err != nil || !end.Interrupted || end.Time <= 0 {
		c.t.Fatalf("%v in %s", err, out)
	}
	want := c.alone(s.file, append(slices.Clone(s.args), "--end", strconv.FormatFloat(end.Time, 'f', -1, 64)+" s")...)
	// The intervals of the timeline depend on the planned end of a run, so it differs.
	c.same(job, want, "timeline.csv")
	c.t.Logf("%d events to %v s", want.Events, end.Time)
}

// job waits until the status of the last job satisfies wanted, and returns that status.
func (c *cluster) job(wanted func(j *jobStatus) bool) *jobStatus {
	c.t.Helper()
	s := c.until("what the job is to be", func(s *status) bool { return len(s.Jobs) > 0 && wanted(&s.Jobs[len(s.Jobs)-1]) })
	return &s.Jobs[len(s.Jobs)-1]
}

// on reports whether the job's members are exactly the named nodes, in any order.
func (j *jobStatus) on(names ...string) bool {
	return slices.Equal(slices.Sorted(slices.Values(j.Members)), slices.Sorted(slices.Values(names)))
}
