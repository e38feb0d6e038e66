package sweep

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/simnode/simnode/sim"
)

type hogParams struct {
	// Size is the memory, in MiB, that one run in Every takes.
	Size  int `default:"0"`
	Every int `default:"1"`
}

// gateVariable names a directory in which a run of hog, once it has its memory, creates "reached"
// and waits for "open". Unlike a parameter, it can differ between the processes of a sweep.
const gateVariable = "HOG_GATE"

func hog() sim.Model {
	return sim.Define(sim.Model{Name: "hog", Version: 1}, func(b *sim.Builder, p *hogParams) error {
		b.SetEnd(sim.Time(sim.Second))
		kind, drawn := sim.DefineKind[struct{ N int64 }](b, "hog", ""), sim.DefineSample(b, "drawn", "1", "")
		sim.Add(kind, sim.Vec{}, struct{ N int64 }{})
		sim.OnStart(kind, func(c *sim.Context, _ *struct{ N int64 }) {
			if drawn.Observe(c, c.Rand().Exp(1)); c.Rand().Bernoulli(1 / float64(p.Every)) {
				occupy(p.Size)
			}
		})
		b.Results(func(f *sim.Final) (map[string]any, error) { return map[string]any{"x": drawn.Of(f).Last}, nil })
		return nil
	})
}

func occupy(mib int) {
	var held [][]byte
	for range mib {
		block := make([]byte, 1<<20)
		for i := 0; i < len(block); i += 4096 {
			block[i] = 1
		}
		held = append(held, block)
		time.Sleep(time.Millisecond)
	}
	if gate := os.Getenv(gateVariable); gate != "" {
		_ = os.WriteFile(filepath.Join(gate, "reached"), nil, 0o600)
		for !exists(gate, "open") {
			time.Sleep(10 * time.Millisecond)
		}
	}
	runtime.KeepAlive(held)
}

func exists(pattern ...string) bool {
	names, _ := filepath.Glob(filepath.Join(pattern...))
	return len(names) > 0
}

func hogSweep(t testing.TB, section string, set ...string) *Sweep {
	t.Helper()
	file := filepath.Join(t.TempDir(), "s.yaml")
	check(t, os.WriteFile(file, []byte("model: hog\nsweep: {"+section+"}\n"), 0o600))
	s, err := Load(t.Context(), Spec{Name: file, Set: set}, testModels())
	check(t, err)
	return s
}

const childVariable = "SWEEP_TEST_CHILD"

// order is what a child process runs. A part merges.
type order struct {
	Spec      Spec
	Out       string
	Part      Part
	Workers   int
	LostAfter time.Duration
}

// runAsChild runs a sweep and exits, if this process was started by startChild.
func runAsChild() {
	var o order
	if json.Unmarshal([]byte(os.Getenv(childVariable)), &o) != nil {
		return
	}
	ctx, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	s, err := Open(o.Spec, testModels())
	if err == nil {
		_, err = s.Run(ctx, Options{Out: o.Out, Part: o.Part, Merge: o.Part.Of > 0, Workers: max(o.Workers, 1),
			LostAfter: o.LostAfter, Notify: func(text string) { fmt.Println(text) }})
	}
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
	os.Exit(0)
}

// child is a sweep in a process of its own.
type child struct {
	*exec.Cmd
	log   string
	ended chan struct{}
}

// startChild starts a sweep, as an argument of the command in wrapper if there is one.
func startChild(t *testing.T, o order, env []string, wrapper ...string) *child {
	t.Helper()
	self, err := os.Executable()
	check(t, err)
	data, err := json.Marshal(o)
	check(t, err)
	words := append(wrapper, self)
	c := &child{exec.Command(words[0], words[1:]...), filepath.Join(t.TempDir(), "log"), make(chan struct{})}
	log, err := os.Create(c.log)
	check(t, err)
	defer log.Close()
	c.Env, c.Stdout, c.Stderr = append(append(os.Environ(), childVariable+"="+string(data)), env...), log, log
	check(t, c.Start())
	go func() { _ = c.Wait(); close(c.ended) }()
	t.Cleanup(func() { _ = c.Process.Kill(); <-c.ended })
	return c
}

func (c *child) said() string {
	data, _ := os.ReadFile(c.log)
	return string(data)
}

func (c *child) hasEnded() bool {
	select {
	case <-c.ended:
		return true
	default:
		return false
	}
}

// succeeds waits for the end of the child, which must have said all of texts.
func (c *child) succeeds(t *testing.T, texts ...string) {
	t.Helper()
	await(t, "the end of a process", c.hasEnded)
	for _, text := range append(texts, "") {
		if !c.ProcessState.Success() || !strings.Contains(c.said(), text) {
			t.Fatalf("%v, expected %q in:\n%s", c.ProcessState, text, c.said())
		}
	}
}

func await(t *testing.T, what string, met func() bool) {
	t.Helper()
	for end := time.Now().Add(3 * time.Minute); !met(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("waited in vain for ", what)
		}
	}
}

// startHeld starts a sweep and returns when a run is at the gate.
func startHeld(t *testing.T, o order, env []string, wrapper ...string) (c *child, open func()) {
	t.Helper()
	gate := t.TempDir()
	c = startChild(t, o, append(env, gateVariable+"="+gate), wrapper...)
	await(t, "a run", func() bool { return exists(gate, "reached") || c.hasEnded() })
	if c.hasEnded() {
		t.Fatalf("%v before the gate:\n%s", c.ProcessState, c.said())
	}
	return c, func() { check(t, os.WriteFile(filepath.Join(gate, "open"), nil, 0o600)) }
}
