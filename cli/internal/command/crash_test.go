package command

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/sim"
)

// asOwner is an environment variable that makes the test program call Main, with the model hazard.
const asOwner = "TEST_AS_OWNER"

type hazardParams struct {
	InSetup   string `param:"in_setup" default:"none"`
	InHandler string `param:"in_handler" default:"none"`
}

// hazard returns a model that harms the process of a node, but not that of the tests.
func hazard() sim.Model {
	return sim.Define(sim.Model{Name: "hazard", Summary: "ends processes", Version: 1},
		func(b *sim.Builder, p *hazardParams) error {
			harm(p.InSetup)
			b.SetLimits(sim.Limits{Lookahead: sim.Second})
			k := sim.DefineKind[int64](b, "counter", "counts")
			tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
			sim.Handle(k, tick, func(c *sim.Context, n *int64, _ sim.None) {
				if *n++; *n == 3 {
					harm(p.InHandler)
				}
				c.Again(sim.Second)
			})
			for range 12 {
				tick.Init(b, sim.Add(k, sim.Vec{}, 0), 0, sim.None{})
			}
			return nil
		})
}

func harm(how string) {
	if os.Getenv(asOwner) == "" {
		return
	}
	switch how {
	case "recursion":
		debug.SetMaxStack(1 << 20)
		os.Exit(descend(1))
	case "exit":
		os.Exit(0)
	case "fatal":
		log.Fatal("no way")
	case "term":
		_ = syscall.Kill(os.Getpid(), syscall.SIGTERM)
	case "poison":
		if _, err := os.Stat("poison"); err == nil {
			os.Exit(3)
		}
	case "hang":
		_ = os.WriteFile("hangs", fmt.Append(nil, os.Getpid()), 0o666)
		select {}
	}
}

// descend recurses without end, unless n is 0.
func descend(n int) int {
	if n == 0 {
		return 0
	}
	return 1 + descend(n+1)
}

// hazardous is a cluster of nodes with monitors, which nothing restarts from outside.
type hazardous struct {
	*testing.T
	dir   string
	nodes []*daemon
	apis  []string
}

func newHazardous(t *testing.T, nodes int, flags ...string) *hazardous {
	tier.Full(t)
	if runtime.GOOS != "linux" {
		t.Skip("only Linux lists the children of a process")
	}
	t.Parallel()
	h := &hazardous{T: t, dir: scenarioDir(t, "model: hazard\nend: 20 s\n")}
	for i, host := range tier.OwnHosts(t, nodes) {
		args := []string{"--bind", host + ":0", "--api", host + ":0", "--expect", fmt.Sprint(nodes), "--workers", "1"}
		if i > 0 {
			args = append(args, "--join", h.nodes[0].at.Address)
		}
		d := daemonWith(t, h.dir, string(rune('a'+i)), []string{asOwner + "=1"}, append(args, flags...)...)
		h.nodes, h.apis = append(h.nodes, d), append(h.apis, d.at.API)
	}
	return h
}

func (h *hazardous) call(ctx context.Context, args ...string) result {
	var out, errs bytes.Buffer
	args = append([]string{"simnode"}, append(args, "--cluster="+strings.Join(h.apis, ","))...)
	code := Everything.Run(ctx, args, &out, &errs, append(testModels(), hazard())...)
	return result{code, out.String(), errs.String()}
}

func (h *hazardous) submit(ctx context.Context, flags ...string) result {
	return h.call(ctx, append([]string{"submit", filepath.Join(h.dir, "s.yaml"), "--wait=2m"}, flags...)...)
}

// finish runs a job to its end, and fails the test unless that has the exit code.
func (h *hazardous) finish(code int, flags ...string) {
	h.Helper()
	r := h.submit(h.Context(), append(flags, "--watch", "--no-progress", "--out", h.TempDir())...)
	if r.code != code {
		h.Fatalf("%s: exit %d: %s", flags, r.code, r.stderr)
	}
}

func (h *hazardous) awaitStatus(job, text string) {
	h.Helper()
	var r result
	if !poll(func() bool { r = h.call(h.Context(), "status", job); return strings.Contains(r.stdout, text) }) {
		h.Fatalf("the status lacks %q:\n%s%s", text, r.stdout, r.stderr)
	}
}

// process returns the ID of the first node's process.
func (h *hazardous) process() int {
	var children []int
	eventually(h, func() bool { children = childrenIfListed(h.nodes[0].cmd.Process.Pid); return len(children) == 1 })
	return children[0]
}

// hanging waits for the process in which the model hangs.
func (h *hazardous) hanging() (pid int) {
	eventually(h, func() bool {
		text, _ := os.ReadFile(filepath.Join(h.dir, "hangs"))
		_, err := fmt.Sscan(string(text), &pid)
		return err == nil
	})
	return pid
}

//simnode:norace the nodes crash
func TestNodesOutliveAJobThatCrashesThemAll(t *testing.T) {
	h := newHazardous(t, 3)
	for i, bug := range []struct{ how, cause string }{
		{"exit", "os.Exit or log.Fatal with exit code 0"},
		{"recursion", "stack overflow in command.descend"},
		{"fatal", "os.Exit or log.Fatal with exit code 1"},
	}[:tier.Sizes(1, 1, 3)] {
		h.finish(Failed, "--set", "params.in_handler="+bug.how, "--nodes", "3")
		h.finish(Done, "--nodes", "3")
		h.awaitStatus(fmt.Sprint("job-", 2*i+1), bug.cause)
	}
}

//simnode:norace the node only exits
func TestNodeRestartsToEndTheCallOfAStoppedJob(t *testing.T) {
	// At the low pace, only the sample that the node takes of the job gets to the call.
	for _, pace := range []string{"1000", "0.0001"} {
		t.Run(pace, func(t *testing.T) {
			h := newHazardous(t, 1, "--grace", "1s")
			if r := h.submit(t.Context(), "--set", "params.in_handler=hang", "--pace", pace); r.code != Done {
				t.Fatal(r.stderr)
			}
			stuck := h.hanging()
			h.awaitStatus("job-1", "running")
			h.call(t.Context(), "stop", "job-1")
			waitGone(t, []int{stuck})
			h.finish(Done)
		})
	}
}

//simnode:norace the processes aside crash
func TestNodeOutlivesTheCheckOfASubmission(t *testing.T) {
	h := newHazardous(t, 1)
	node := h.process()
	for how, cause := range map[string]string{
		"recursion": "stack overflow in command.descend",
		"exit":      "exit code 0",
		"fatal":     `no way"`,
	} {
		r := h.submit(t.Context(), "--set", "params.in_setup="+how)
		if r.code != BadUsage || !strings.Contains(r.stderr, cause) {
			t.Errorf("exit %d, without %q: %s", r.code, cause, r.stderr)
		}
	}
	h.finish(Failed, "--set", "params.in_setup=exit", "--set", "sweep.replications=2")
	h.finish(Done, "--set", "sweep.replications=2")
	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	returned := wait.Go(func() { h.submit(ctx, "--set", "params.in_setup=hang") })
	stuck := h.hanging()
	h.finish(Done, "--set", "params.in_handler=term")
	giveUp()
	<-returned
	waitGone(t, []int{stuck})
	if h.process() != node {
		t.Error("the node was restarted")
	}
}

//simnode:norace the process aside crashes
func TestNodeOutlivesTheReplayOfAView(t *testing.T) {
	h := newHazardous(t, 1)
	node := h.process()
	flags := []string{"--set", "params.in_handler=poison", "--set", "end=1000 h", "--pace", "20", "--checkpoint-every", "100ms"}
	if r := h.submit(t.Context(), flags...); r.code != Done {
		t.Fatal(r.stderr)
	}
	client, err := api.NewClient(api.ClientOptions{Address: h.apis[0]})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	var state *view.State
	look := func() error {
		state, err = api.ViewAnswer[view.State](client.View(t.Context(), "job-1", view.Call{Name: "state"}))
		return err
	}
	give := func(c view.Command) error {
		body, _ := json.Marshal(c)
		_, err := client.View(t.Context(), "job-1", view.Call{Name: view.ControlCall, Body: body})
		return err
	}
	eventually(t, func() bool { return look() == nil && state.Reached.Seconds > 10 })
	if err := give(view.Command{Action: "goto", To: "9 s"}); err != nil {
		t.Fatal(err)
	}
	eventually(t, func() bool { return look() == nil && state.Replay && state.Now.Seconds == 9 })
	if _, err := client.View(t.Context(), "job-1", view.Call{Name: "entity", Query: "id=1"}); err != nil {
		t.Error(err)
	}
	if err := os.WriteFile(filepath.Join(h.dir, "poison"), nil, 0o666); err != nil {
		t.Fatal(err)
	}
	err = give(view.Command{Action: "goto", To: "2.5 s"})
	eventually(t, func() bool { return err != nil || look() != nil })
	if !strings.Contains(err.Error(), "os.Exit or log.Fatal with exit code 3") {
		t.Errorf("the view says %v", err)
	}
	eventually(t, func() bool { return look() == nil && state.Live })
	if h.process() != node {
		t.Error("the node was restarted")
	}
}

//simnode:norace the nodes only exit
func TestMonitorPassesSignalsAndExitCodesOn(t *testing.T) {
	for name, c := range map[string]struct {
		signal syscall.Signal
		// isForBoth sends the signal to the node too, later than signalWindow. isRepeated sends it twice.
		isForBoth, isRepeated bool
		code                  int
	}{
		"terminal": {signal: syscall.SIGINT, isForBoth: true, code: Done},
		"twice":    {signal: syscall.SIGTERM, isRepeated: true, code: Interrupted},
		"quit":     {signal: syscall.SIGQUIT, code: 2},
		"kill":     {signal: syscall.SIGKILL, code: -1},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHazardous(t, 1, "--grace", "1s")
			// The stuck call makes the shutdown last for seconds.
			if r := h.submit(t.Context(), "--set", "params.in_handler=hang"); r.code != Done {
				t.Fatal(r.stderr)
			}
			node, monitor := h.hanging(), h.nodes[0].cmd
			_ = monitor.Process.Signal(c.signal)
			time.Sleep(5 * signalWindow)
			if c.isForBoth {
				_ = syscall.Kill(node, c.signal)
			}
			if c.isRepeated {
				_ = monitor.Process.Signal(c.signal)
			}
			if code := exitCode(monitor.Wait()); code != c.code {
				t.Errorf("exit %d, want %d", code, c.code)
			}
			eventually(t, func() bool {
				command, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", node))
				return len(command) == 0
			})
		})
	}
}
