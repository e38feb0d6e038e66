package server

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

// countingScenario makes 100,000 observations, and takes a statement for a rule at 70 s.
const countingScenario = `model: platforms
end: 100 s
lookahead: 25 s
space: {kind: plane, max: [10 km, 10 km]}
record: {report: false}
templates:
  meter:
    rules: [{every: exponential(0.1 s), do: "count(a); count(a, 3); count(a); count(b, label=now > 50 s); observe(d, now)"}]
  odd:
    rules: [{every: 70 s, do: %q}]
platforms: [{template: meter, count: 20, in: everywhere}, {template: odd, count: 1, in: everywhere}]
`

func TestMembersThatSumIncrementsChangeNoFile(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	c := client(t, testCluster(t, 2, nil)[0])
	for _, x := range []struct {
		statement string
		fails     bool
	}{
		{"count(a)", false},
		{"count(a, 9e15); count(a, 9e15)", false},
		{"count(c, label=now / (1000 s))", true},
	} {
		path := file(t, fmt.Sprintf(countingScenario, x.statement))
		want, err := local(t, path, control.Spec{})
		if (err != nil) != x.fails {
			t.Fatalf("%s: error %v", x.statement, err)
		}
		for _, checkpoints := range []control.Checkpoints{{}, {EverySim: 60 * sim.Second}} {
			job := submit(t, c, path, control.Spec{Checkpoints: checkpoints})
			waitForEnd(t, c, job)
			same(t, fetch(t, c, job), want)
		}
	}
}

// summingScenario makes 2,000 increments a second, and as many values of a sample.
const summingScenario = `model: platforms
end: 100 s
lookahead: 2 s
record: {report: false, interval: 10 s}
templates:
  meter:
    rules: [{every: exponential(0.1 s), do: "count(a); count(a, 3); observe(b, now); observe(b, now / 3)"}]
platforms: [{template: meter, count: 100}]
`

//simnode:race
func TestJobWithCheckpointsSendsSumsAndResumesWithAnotherTimeline(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	where, path := t.TempDir(), file(t, summingScenario)
	nodes := testCluster(t, 2, func(c *Config) { c.Archive = where })
	c := client(t, nodes[0])
	// The job does not wait for its archive, so it must outlast its first checkpoint.
	spec := control.Spec{End: "10000 s", Pace: "100", Regions: 2}
	spec.Checkpoints = control.Checkpoints{EverySim: 80 * sim.Second, KeepLast: 32}
	began := time.Now()
	job := submit(t, c, path, spec)
	archived(t, c, job, 1)
	_, runs, err := c.Archives(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	first := runs[0].Checkpoints[0]
	var sent uint64
	reached := await(t, c, job, "progress", func(j *api.JobStatus) bool { return j.Progress != nil })
	for _, n := range nodes {
		sent += n.loop.published.Load().agentCounts.ObservedBytes
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
	}
	// Without sums, the counter alone takes more than 10 kB a simulated second. Members send their
	// sums up to 200 times a wall second, so a slow machine sends more.
	if at := max(reached.Progress.Now, first.At); float64(sent) > 5000*at.Seconds()+200e3*time.Since(began).Seconds() {
		t.Errorf("the nodes have sent %d bytes by %v", sent, at)
	}
	var repeated atomic.Bool
	o := session.Options{From: filepath.Join(where, runs[0].Name), At: first.Number, Data: t.TempDir(),
		Out: t.TempDir(), Models: models.All(), Pace: "none", Set: []string{"record.interval=7 s"}}
	o.End = fmt.Sprintf("%d ns", int64(first.At.Add(10*sim.Second)))
	o.Notify = func(line string) { repeated.CompareAndSwap(false, strings.Contains(line, "repeating")) }
	got, err := session.Start(t.Context(), o).Wait(t.Context())
	if err != nil || !repeated.Load() {
		t.Fatalf("repeated: %v, error %v", repeated.Load(), err)
	}
	want, err := local(t, path, control.Spec{End: o.End, Set: o.Set})
	if err != nil || got.Digest != want.summary.Digest {
		t.Fatalf("got %+v, want %+v; error %v", got, want.summary, err)
	}
	for _, name := range []string{"series.csv", "timeline.csv"} {
		data, err := os.ReadFile(filepath.Join(o.Out, name))
		if err != nil || string(data) != string(want.files[name]) {
			t.Errorf("%s: error %v, got\n%swant\n%s", name, err, data, want.files[name])
		}
	}
}
