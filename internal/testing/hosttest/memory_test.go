//go:build linux

package hosttest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/cli"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

// modelSizeEnv names the environment variable with the megabytes of the model that loses a node.
const modelSizeEnv = "SIMNODE_MODEL_MB"

// bulkyBytes is the least that a run takes for an entity of bulky: its state, its header and its
// pending event.
const bulkyBytes = 1024 + 136

// bulky is a model whose entities have 1 KB of state each, which hardly compresses.
// Its results and its picture read all of them.
func bulky() sim.Model {
	type params struct {
		Entities int64 `param:"entities" default:"1" min:"1" doc:"number of entities"`
	}
	type state struct{ Words [128]uint64 }
	return sim.Define(sim.Model{Name: "bulky", Version: 1}, func(b *sim.Builder, p *params) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		k := sim.DefineKind[state](b, "block", "")
		mix := sim.DefineEvent[uint64](b, "mix", sim.Planned)
		pass := func(c *sim.Context, s *state, word uint64) {
			r := c.Rand()
			s.Words[r.IntN(128)] += word
			mix.Send(c, sim.EntityID(1+r.IntN(p.Entities)), sim.Second+r.ExpDuration(10*sim.Second), s.Words[r.IntN(128)])
		}
		sim.OnStart(k, func(c *sim.Context, s *state) { pass(c, s, 1) })
		sim.Handle(k, mix, pass)
		r := b.Stream("states")
		var s state
		for range p.Entities {
			factor := r.Uint64()
			for i := range s.Words {
				s.Words[i] = factor * uint64(2*i+1)
			}
			sim.Add(k, sim.Vec{}, s)
		}
		inOrder := func(f *sim.Final) string {
			var h uint64
			sim.Each(f, k, func(id sim.EntityID, s *state) { h = sim.Digest(h, uint64(id), s.Words[id%128]) })
			return fmt.Sprintf("%016x", h)
		}
		b.Results(func(f *sim.Final) (map[string]any, error) { return map[string]any{"states": inOrder(f)}, nil })
		b.Pictures(func(f *sim.Final) ([]sim.Picture, error) {
			svg := picture.Start(200, 20) + `<text y="15">` + inOrder(f) + "</text></svg>"
			return []sim.Picture{{Name: "states", Title: "Hash of the states", SVG: []byte(svg)}}, nil
		})
		return nil
	})
}

// bulkyScenario returns a scenario whose entities take the given bytes.
func bulkyScenario(bytes int) string {
	return fmt.Sprintf("model: bulky\nend: 4 s\nparams: {entities: %d}\n", bytes/bulkyBytes)
}

// limitedCluster is a cluster in which each node has a cgroup.
type limitedCluster struct {
	*cluster
	groups []cgroup
}

// await waits until the job satisfies wanted, and logs the most memory seen on each node meanwhile.
// It fails as soon as a node runs out of memory.
func (c limitedCluster) await(what string, wanted func(*jobStatus) bool) *status {
	c.t.Helper()
	var s status
	megabytes, began := make([]int, len(c.groups)), time.Now()
	defer func() {
		c.t.Logf("until %s: %v, MB on each node %v", what, time.Since(began).Round(time.Second), megabytes)
	}()
	if !pollWithin(time.Hour, func() bool {
		for i, g := range c.groups {
			if megabytes[i] = max(megabytes[i], g.used()/1e6); g.kills() > 0 {
				c.t.Fatalf("%s ran out of memory", c.list[i].name)
			}
		}
		out, err := c.query("status", "-o", "json")
		if s = (status{}); err != nil || json.Unmarshal(out, &s) != nil || len(s.Jobs) == 0 {
			return false
		}
		return wanted(&s.Jobs[0]) || s.ended()
	}) || !wanted(&s.Jobs[0]) {
		c.t.Fatalf("waiting for %s: %+v", what, s)
	}
	return &s
}

// TestAModelLargerThanItsNodesLosesOne runs a model of 8 GB on eight nodes that are each limited to
// a quarter of that, and kills one after a checkpoint. It needs twice the model's size in memory,
// and about six times on a disk: TMPDIR must not be a tmpfs, whose files count against the limits.
//
// Without cached files, a node takes 1.1 GB, 1.3 GB while a checkpoint is written, and at most 1.4
// GB after the kill.
func TestAModelLargerThanItsNodesLosesOne(t *testing.T) {
	long(t, "many minutes, 16 GB of memory and 50 GB of disk")
	megabytes, err := strconv.Atoi(cmp.Or(os.Getenv(modelSizeEnv), "8000"))
	if err != nil || megabytes < 1 {
		t.Fatalf("%s=%s: expected a number of megabytes", modelSizeEnv, os.Getenv(modelSizeEnv))
	}
	// The buffers of a node do not shrink with the model.
	size, limit := megabytes*1e6, max(megabytes/4, 400)*1e6
	c := limitedCluster{cluster: newCluster(t, nodeSpecs(0, 0, 8))}
	for i, m := range c.list {
		c.groups = append(c.groups, newCgroup(t, limit))
		c.nodes[m.name].enter = c.groups[i].enter()
	}
	clients := newCgroup(t, limit)
	client := func(args ...string) string {
		t.Helper()
		out, err := run(t.Context(), c.dir, slices.Concat(clients.enter(program()), args, []string{"--cluster", strings.Join(c.apiAddrs, ",")})...)
		if err != nil {
			t.Fatalf("%q: %v", args, err)
		}
		return strings.TrimSpace(string(out))
	}
	file := c.scenario(bulkyScenario(size))
	want := c.alone(file)
	c.start()
	c.leader("")

	// The pace keeps the job from ending before the loss, however long a checkpoint takes.
	job := client("submit", file, "--max-nodes", "8", "--pace", "0.00001", "--checkpoint-every", "24h")
	c.await("the start", func(j *jobStatus) bool { return j.Phase == "running" })
	client("goto", "2s")
	c.await("half of the run", func(j *jobStatus) bool { return j.Progress.Time >= 2 })
	client("save", job, "--no-wait")
	s := c.await("a checkpoint", func(j *jobStatus) bool { return j.Checkpoint.Number > 0 && len(j.Members) == 8 })
	survivors := s.Jobs[0].Members[:7]
	c.useAPIsOf(survivors...)
	c.kill(s.Jobs[0].Members[7])
	c.await("the next epoch", func(j *jobStatus) bool { return j.Recoveries > 0 && j.on(survivors...) && j.Phase == "paused" })
	client("pace", "none")
	client("resume", job)
	c.await("the end", func(j *jobStatus) bool { return j.Phase == "done" })
	client("results", job, "--out", "results")
	c.same(job, want)
}

// TestCommandsOnAModelLargerThanTheProcess gives each command half of the memory of a stored run.
func TestCommandsOnAModelLargerThanTheProcess(t *testing.T) {
	long(t, "half a minute")
	const size = 300e6
	g, c := newCgroup(t, size/2), &cluster{t: t, dir: t.TempDir()}
	file := c.scenario(bulkyScenario(size))
	stopped := savedRun(c, c.dir, file, "--pace", "0.001", "--out", "stopped")
	stopped.start()
	committed(t, c.dir)
	stopped.halt("run")
	c.alone(file, "--data", "finished")
	c.alone(file, "--out", "unsaved")
	self, err := os.ReadFile(program())
	rebuilt := filepath.Join(c.dir, "rebuilt")
	if err := cmp.Or(err, os.WriteFile(rebuilt, append(self, '\n'), 0o700)); err != nil {
		t.Fatal(err)
	}
	for _, x := range []struct {
		args string
		code int
		want string
	}{
		{"validate " + file, cli.Done, "258,620 entities"},
		{"plan " + file, cli.Done, "nodes like this machine"},
		{"checkpoint verify run", cli.Done, "intact"},
		{"resume finished", cli.Done, "the run is from another program"},
		{"view run --listen 127.0.0.1:0", cli.BadUsage, "the whole model needs about 400.0 MB"},
		{"view unsaved --listen 127.0.0.1:0", cli.BadUsage, "the whole model needs about 400.0 MB"},
	} {
		args := append(g.enter(rebuilt), strings.Fields(x.args)...)
		cmd := exec.CommandContext(t.Context(), args[0], args[1:]...)
		cmd.Dir = c.dir
		out, err := cmd.CombinedOutput()
		if cmd.ProcessState.ExitCode() != x.code || !strings.Contains(string(out), x.want) {
			t.Errorf("%s: %v, want exit code %d and %q:\n%s", x.args, err, x.code, x.want, out)
		}
	}
}
