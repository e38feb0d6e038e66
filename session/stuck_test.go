package session

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/sim"
)

// startSleeper starts a run that sleeps for two minutes in the given function.
func startSleeper(t *testing.T, where string) (Run, <-chan string) {
	pass := func(place string) {
		if place == where {
			time.Sleep(2 * time.Minute)
		}
	}
	model := sim.Define(sim.Model{Name: "sleeper"}, func(b *sim.Builder, _ *struct{}) error {
		pass("setup")
		tills := sim.DefineKind[int](b, "till", "")
		sell := sim.DefineEvent[sim.None](b, "sell", sim.Planned)
		sim.Handle(tills, sell, func(*sim.Context, *int, sim.None) { pass("handler") })
		sell.Init(b, sim.Add(tills, sim.Vec{}, 0), sim.Time(sim.Second), sim.None{})
		b.Results(func(*sim.Final) (map[string]any, error) {
			pass("results")
			return nil, nil
		})
		return nil
	})
	file := filepath.Join(t.TempDir(), "s.yaml")
	if err := os.WriteFile(file, []byte("model: sleeper\nend: 5 s\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	warnings := make(chan string, 100)
	notify := func(message string) { warnings <- message }
	return Start(t.Context(), Options{Models: []sim.Model{model}, File: file, Record: "off", Notify: notify}), warnings
}

//simnode:race
func TestASlowCallIsNamedAndFailsOnlyAStoppedRun(t *testing.T) {
	for where, want := range map[string]string{
		"handler": "the handler of entity 1 of kind till for event sell at simulated time 1s has not returned",
		"setup":   "the model's setup has not returned",
		"results": "the model's results function has not returned",
	} {
		for _, stop := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				run, warnings := startSleeper(t, where)
				defer time.Sleep(5 * time.Minute) // for what was left behind
				if got := <-warnings; !strings.Contains(got, want) || !strings.Contains(got, "stuck_test.go:") {
					t.Errorf("%s: got warning %q, want %q and a line of this file", where, got, want)
				}
				if stop {
					_ = run.Stop(t.Context()) // never fails
				}
				_, err := run.Wait(t.Context())
				if (err != nil) != stop || stop && where != "setup" && !strings.Contains(err.Error(), want) {
					t.Errorf("%s, stop %v: got %v, want an error only after a stop, with %q", where, stop, err, want)
				}
			})
		}
	}
}
