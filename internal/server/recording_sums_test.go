package server

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/scenario"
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
func TestJobThatSumsResumesWithAnotherTimeline(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	where, path := t.TempDir(), file(t, summingScenario)
	nodes := testCluster(t, 2, func(c *Config) { c.Archive = where })
	c := client(t, nodes[0])
	// The job does not wait for its archive, so it must outlast its first checkpoint.
	spec := control.Spec{Values: setting.Values{End: "10000 s", Pace: "100"}, Regions: 2}
	spec.Checkpoints = control.Checkpoints{EverySim: 80 * sim.Second, KeepLast: 32}
	job := submit(t, c, path, spec)
	archived(t, c, job, 1)
	_, runs, err := c.Archives(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	first := runs[0].Checkpoints[0]
	for _, n := range nodes {
		must(t, n.Close())
	}
	o := session.Options{From: filepath.Join(where, runs[0].Name), At: first.Number, Data: t.TempDir(),
		Out: t.TempDir(), Models: models.All(), Pace: "none", Set: []string{"record.interval=7 s"}}
	o.End = fmt.Sprintf("%d ns", int64(first.At.Add(10*sim.Second)))
	_, err = session.Start(t.Context(), o).Wait(t.Context())
	wantParts(t, fmt.Sprint(err), "record.interval", "use 10s or a multiple")
	o.Data = t.TempDir()
	o.Set = []string{"record.interval=20 s"}
	got, err := session.Start(t.Context(), o).Wait(t.Context())
	must(t, err)
	want, err := local(t, path, control.Spec{Values: setting.Values{End: o.End}, Set: o.Set})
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

// Only the recorder's checkpoint tells which intervals are kept, but both members sum in them.
//
//simnode:race
func TestJobThatSumsKeepsItsIntervalsUpToALaterEnd(t *testing.T) {
	t.Parallel()
	c := client(t, testCluster(t, 2, nil)[0])
	path := file(t, strings.Replace(summingScenario, ", interval: 10 s", "", 1))
	job := submit(t, c, path, control.Spec{Values: setting.Values{End: "18 s"}, Nodes: 2, Regions: 4, Checkpoints: hourly()})
	waitForEnd(t, c, job)
	for _, later := range []struct{ end, interval string }{{"22 s", "62.5 ms"}, {"40 s", "125 ms"}} {
		_, err := c.Resume(t.Context(), job, api.Resumption{End: later.end})
		must(t, err)
		waitForEnd(t, c, job)
		want, err := local(t, path, control.Spec{Values: setting.Values{End: later.end}, Set: []string{"record.interval=" + later.interval}})
		must(t, err)
		const name = "timeline.csv"
		if got := fetch(t, c, job).files[name]; len(got) == 0 || string(got) != string(want.files[name]) {
			t.Errorf("up to %s: got\n%swant\n%s", later.end, got, want.files[name])
		}
	}
}

// busyCounter counts enough for its members to send sums. It adds its events at 20 s to handled.
func busyCounter(handled *atomic.Int64) sim.Model {
	return sim.Define(sim.Model{Name: "busy"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		meters := sim.DefineKind[int64](b, "meter", "")
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		pulses := sim.DefineCounter(b, "pulses", "1", "")
		sim.Handle(meters, tick, func(c *sim.Context, ticks *int64, _ sim.None) {
			if *ticks == 20 {
				handled.Add(1)
			}
			*ticks++
			for range 500 {
				pulses.Add(c, 1)
			}
			c.Again(sim.Second)
		})
		for range 8 {
			tick.Init(b, sim.Add(meters, sim.Vec{}, 0), 0, sim.None{})
		}
		return nil
	})
}

// startBusyJob runs busyCounter on two nodes.
func startBusyJob(t *testing.T, handled *atomic.Int64, end string) (nodes []*Node, user *api.Client, job string) {
	known := []sim.Model{busyCounter(handled)}
	nodes = testCluster(t, 2, func(c *Config) { c.Models = known })
	user = client(t, nodes[0])
	bundle, err := scenario.Pack(file(t, "model: busy\nend: "+end+"\n"), scenario.Options{Models: known})
	must(t, err)
	spec := control.Spec{Checkpoints: hourly()}
	job, err = user.Submit(t.Context(), api.Submission{Name: "s.yaml", Bundle: bundle.Data, Spec: spec})
	must(t, err)
	return nodes, user, job
}

// The increments of one instant are released together, so no timing can add a message.
//
//simnode:race
func TestMembersSendOneSumForEachInstantAtMost(t *testing.T) {
	t.Parallel()
	const instants, leftAsTheyAre = 100, 4096
	nodes, user, job := startBusyJob(t, new(atomic.Int64), fmt.Sprint(instants, " s"))
	waitForEnd(t, user, job)
	var messages, bytes uint64
	eventually(t, "the counts of both nodes", func() bool {
		messages, bytes = 0, 0
		for _, n := range nodes {
			counts := n.loop.published.Load().agentCounts
			messages, bytes = messages+counts.ObservedOut, bytes+counts.ObservedBytes
		}
		return bytes > leftAsTheyAre
	})
	// Without sums, the 400,000 increments would take a byte each.
	if messages > 2*instants+16 || bytes > 2*leftAsTheyAre+2*instants*100 {
		t.Errorf("the nodes have sent %d messages with %d bytes", messages, bytes)
	}
}

func TestPausedJobShowsEveryValue(t *testing.T) {
	t.Parallel()
	nodes, user, job := startBusyJob(t, new(atomic.Int64), "10 years")
	await(t, user, job, "many events", func(j *api.JobStatus) bool {
		return j.Phase == control.Running && j.Progress != nil && j.Progress.Events > 1000
	})
	must(t, user.Move(t.Context(), job, control.Paused))
	await(t, user, job, "the sums of all events", func(j *api.JobStatus) bool {
		shown := 0.0
		for _, n := range nodes {
			if s := n.exec.published.Load(); s != nil && s.recording != nil {
				for _, bin := range s.recording.recorder.Glance(record.Query{}).Bins[0] {
					shown += *bin
				}
			}
		}
		return j.Phase == control.Paused && shown == 500*float64(j.Progress.Events)
	})
}

func TestLaterEndRepeatsNothing(t *testing.T) {
	t.Parallel()
	var handled atomic.Int64
	_, user, job := startBusyJob(t, &handled, "30 s")
	waitForEnd(t, user, job)
	before := handled.Load()
	for _, end := range []string{"70 s", "140 s"} {
		_, err := user.Resume(t.Context(), job, api.Resumption{End: end})
		must(t, err)
		waitForEnd(t, user, job)
		if warnings := fetch(t, user, job).summary.Warnings; len(warnings) > 0 {
			t.Errorf("up to %s: warnings %q", end, warnings)
		}
	}
	if again := handled.Load() - before; again != 0 {
		t.Errorf("%d events before the first end were handled again", again)
	}
}
