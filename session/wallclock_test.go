package session

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/live"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

func TestWallClockReportsTheLag(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began, behind := time.Now(), make(chan time.Duration, 10)
		// The run achieves half its pace, and is briefly paused between two calls.
		progress := func() Progress {
			wall := time.Since(began)
			p := Progress{Phase: control.Running, Now: sim.Time(wall), Pace: 2}
			if wall > 25*time.Second && wall <= 26*time.Second {
				p.Phase = control.Paused
			}
			return p
		}
		event := sim.WallClockEvent{Every: 10 * time.Second, Call: func(c sim.Clock) { behind <- c.Behind.Round(time.Second) }}
		p := &Plan{Scenario: &scenario.Scenario{Program: &sim.Program{WallClock: []sim.WallClockEvent{event}}}}
		stop := live.StartWallClock(p.Program.WallClock, progress, nil)
		got := []time.Duration{<-behind, <-behind, <-behind, <-behind}
		stop()
		if want := []time.Duration{0, 5 * time.Second, 10 * time.Second, 2 * time.Second}; !slices.Equal(got, want) {
			t.Errorf("behind by %v, want %v", got, want)
		}
		if time.Sleep(time.Minute); len(behind) > 0 {
			t.Error("it was called after the stop")
		}
	})
}

//simnode:race
func TestWallClockEventsThatFailOrHangDisturbNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		warnings, beats, release := make(chan string, 10), make(chan bool, 10), make(chan bool)
		events := []sim.WallClockEvent{
			{Every: time.Second, Call: func(sim.Clock) { panic("no\x1bline") }},
			{Every: time.Second, Call: func(sim.Clock) { runtime.Goexit() }},
			{Every: time.Second, Call: func(sim.Clock) { <-release; panic("too late to be told") }},
			{Every: time.Second, Call: func(sim.Clock) { beats <- true }},
		}
		stop := live.StartWallClock(events, func() Progress { return Progress{} }, func(w string) { warnings <- w })
		for range 5 {
			<-beats
		}
		stop()
		close(release)
		synctest.Wait()
		if said := <-warnings + <-warnings; len(warnings) > 0 || !strings.Contains(said, `panicked with "no\x1bline"`) || !strings.Contains(said, "exited its goroutine") {
			t.Errorf("%s, and %d more", said, len(warnings))
		}
	})
}

func TestWallClockContinuesWhileARunIsPaused(t *testing.T) {
	clocks := make(chan sim.Clock)
	model := sim.Define(sim.Model{Name: "beating"}, func(b *sim.Builder, _ *struct{}) error {
		k, tick := sim.DefineKind[int](b, "ticker", ""), sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		sim.Handle(k, tick, func(c *sim.Context, _ *int, _ sim.None) { c.Again(sim.Minute) })
		tick.Init(b, sim.Add(k, sim.Vec{}, 0), 0, sim.None{})
		b.OnWallClock(time.Millisecond, func(c sim.Clock) {
			select {
			case clocks <- c:
			case <-t.Context().Done():
			}
		})
		return nil
	})
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	until := func(fits func(sim.Clock) bool) {
		for !fits(<-clocks) {
		}
	}
	file := filepath.Join(t.TempDir(), "s.yaml")
	must(os.WriteFile(file, []byte("model: beating\nend: 1 d\npace: 2\n"), 0o666))
	run := Start(t.Context(), Options{Models: []sim.Model{model}, File: file, Record: "off"})
	until(func(c sim.Clock) bool { return c.Now > 0 && c.Pace == 2 && !c.Paused })
	must(run.Pause(t.Context()))
	for range 3 {
		until(func(c sim.Clock) bool { return c.Paused && c.Behind == 0 })
	}
	must(run.SetPace(t.Context(), 0))
	must(run.Continue(t.Context()))
	_, err := run.Wait(t.Context()) // the wall-clock function is still blocked
	must(err)
}
