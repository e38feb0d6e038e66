//go:build linux

package hosttest

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// TestKilledRunsWithInputsEqualTheirReplays has two participants send random inputs to a run, which
// is killed at random moments and resumed in other layouts. The long test has 200 such runs.
func TestKilledRunsWithInputsEqualTheirReplays(t *testing.T) {
	tier.Full(t)
	lengthy(t)
	runs := uint64(1)
	switch {
	case tier.IsLong():
		runs = 200
	case tier.IsSlow():
		runs = 4
	}
	for seed := range runs {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			killAndReplay(t, seed)
		})
	}
}

func killAndReplay(t *testing.T, seed uint64) {
	r, dir := new(sim.NewRand(seed, 0)), t.TempDir()
	scenario := [][]string{
		{"cartpole", "--end", "400 ms", "--set", "params.carts=30"},
		{"pursuit", "--end", "30 s"},
	}[seed%2]
	scenario = append(scenario, "--seed", fmt.Sprint(seed))
	layout := func() []string {
		if r.Bernoulli(0.25) {
			return []string{"--nodes", fmt.Sprint(2 + r.IntN(2))}
		}
		return []string{"--regions", fmt.Sprint(1 + r.IntN(6))}
	}
	run := &restartedRun{t: t, dir: dir}
	run.start(append(append([]string{"run"}, scenario...), append(layout(), "--data", "run", "--out", "live", "--checkpoint-every", "100ms",
		"--participant", "a,silence=none", "--participant", "b,silence=none")...))

	var senders sync.WaitGroup
	var steps, accepted, rows atomic.Int64
	var table atomic.Value
	killed := make(chan struct{})
	for i, name := range []string{"a", "b"} {
		senders.Go(func() {
			s := &sender{r: sim.NewRand(seed, sim.EntityID(i+1)), steps: &steps}
			if err := s.takePart(t.Context(), run, name, killed); err != nil {
				t.Errorf("participant %s: %v\n%s", name, err, last(run.log()))
			}
			steps.Add(2 * senderSteps)
			accepted.Add(s.accepted)
			rows.Add(s.rows)
			table.Store(strings.ReplaceAll(s.table, ".", "-") + ".csv")
		})
	}
	for kills := 1 + r.IntN(2); kills > 0 && !t.Failed(); kills-- {
		at := steps.Load() + r.IntN(senderSteps)
		poll(func() bool { return steps.Load() >= at || run.over.Load() })
		run.kill()
		run.start(append([]string{"resume", "run"}, layout()...))
	}
	close(killed)
	if senders.Wait(); t.Failed() {
		return
	}
	if !poll(func() bool { _, err := os.Stat(filepath.Join(dir, "run", "end")); return err == nil }) {
		t.Fatalf("the run does not end:\n%s", last(run.log()))
	}
	live := parse(t, readFile(t, dir, "live", "summary.json"))
	replay := agree(t, scenario[0], dir, "replay", append(scenario[1:], "--regions", "1", "--inputs", filepath.Join(dir, "live", "inputs.csv"))...)
	recorded := readFile(t, dir, "replay", table.Load().(string))
	lines := func(text []byte) int64 { return int64(bytes.Count(text, []byte("\n"))) - 1 }
	switch journalled := lines(readFile(t, dir, "live", "inputs.csv")); {
	case live.Digest != replay.Digest:
		t.Errorf("digest %s, but %s in the replay", live.Digest, replay.Digest)
	case journalled != accepted.Load() || journalled == 0:
		t.Errorf("%d inputs were accepted, and the journal has %d", accepted.Load(), journalled)
	case rows.Load() != 2*lines(recorded):
		t.Errorf("two participants got %d rows, and the table has %d", rows.Load(), lines(recorded))
	case !bytes.Equal(recorded, readFile(t, dir, "live", table.Load().(string))):
		t.Errorf("the table differs from that of the replay")
	}
}

func readFile(t *testing.T, path ...string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// restartedRun is a participant.Run whose process changes.
type restartedRun struct {
	t   *testing.T
	dir string
	// over is set once a participant has seen the end.
	over atomic.Bool

	mu      sync.Mutex
	process *process
	starts  int
	// client is nil between two processes.
	client *api.Client
}

var viewAddress = regexp.MustCompile(`view: http://(127\.0\.0\.1:\d+)/`)

func (r *restartedRun) start(args []string) {
	r.starts++
	p := &process{t: r.t, dir: r.dir, name: fmt.Sprint("run-", r.starts), program: program(), args: append(args, "--view=127.0.0.1:0", "--no-progress")}
	p.start()
	p.waitForLog("view: http", waitLimit)
	client, err := api.NewClient(api.ClientOptions{Address: viewAddress.FindStringSubmatch(p.log())[1]})
	if err != nil {
		r.t.Fatal(err)
	}
	r.t.Cleanup(client.Close)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.process, r.client = p, client
}

func (r *restartedRun) kill() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.client = nil
	r.process.kill()
}

func (r *restartedRun) log() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.process.log()
}

func (r *restartedRun) Exchange(ctx context.Context, q participant.Request) (*participant.Reply, error) {
	r.mu.Lock()
	client := r.client
	r.mu.Unlock()
	if client == nil {
		return nil, &participant.Error{Text: "the run is being resumed", Temporary: true}
	}
	reply, err := client.Exchange(ctx, "job-1", q)
	if err == nil && reply.Over {
		r.over.Store(true)
	}
	return reply, err
}

// senderSteps is about the number of steps in which a sender reaches the end.
const senderSteps = 30

// sender is a participant that sends random actions to agents, and reads their table.
type sender struct {
	r              sim.Rand
	steps          *atomic.Int64
	table          string
	accepted, rows int64
}

func (s *sender) takePart(ctx context.Context, run participant.Run, name string, mayLeave <-chan struct{}) error {
	c, err := participant.Join(ctx, run, name)
	if err != nil {
		return err
	}
	d := c.Description
	s.table = d.Agents[0].Name
	if err := c.Subscribe(s.table, 0); err != nil {
		return err
	}
	unit := sim.Duration(d.End / senderSteps)
	for !c.Over() {
		for range s.r.IntN(4) {
			c.Send(s.action(d, c.Now().Add(unit*sim.Duration(s.r.IntN(3)))))
			s.accepted++
		}
		step, err := c.AdvanceTo(ctx, c.Now().Add(unit*sim.Duration(s.r.IntN(3))), nil)
		if err != nil {
			return err
		}
		s.steps.Add(1)
		s.accepted, s.rows = s.accepted-int64(len(step.Refused)), s.rows+int64(len(step.Rows[s.table].Times))
	}
	<-mayLeave
	_, err = c.Leave(ctx)
	return err
}

func (s *sender) action(d *participant.Description, at sim.Time) participant.Input {
	agent := d.Agents[s.r.IntN(int64(len(d.Agents)))]
	entity := agent.Entities[s.r.IntN(int64(len(agent.Entities)))]
	in := participant.Input{Time: &at, Entity: strconv.FormatUint(uint64(entity), 10), Name: agent.Action, Values: map[string]any{}}
	for _, info := range d.Inputs {
		for i := 0; info.Name == in.Name && i < len(info.Fields); i++ {
			if f := info.Fields[i]; f.Type == sim.BoolInput {
				in.Values[f.Name] = s.r.Bernoulli(0.5)
			} else {
				in.Values[f.Name] = s.r.Uniform(*f.Min, *f.Max)
			}
		}
	}
	return in
}
