package swarm_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/swarm"
)

// herd returns a program of three steps, in the first of which all ten animals fall ill.
func herd(t *testing.T) *sim.Program {
	t.Helper()
	_, p, err := program(torus(), 3, swarm.Spec[float64]{Name: "herd", Sight: 1, Kinds: []swarm.Kind[float64]{
		{Name: "healthy", Count: 10, Step: func(t *turn, _ *agent) { t.Become(1) }},
		{Name: "ill", Step: func(*turn, *agent) {}},
	}})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// timeline runs a program, and returns the header and the last row of its timeline.
func timeline(t *testing.T, p *sim.Program, r *record.Recorder, dir string) (header, last string) {
	t.Helper()
	out, err := node.Run(t.Context(), p, node.Options{Regions: 1, Sink: r})
	if err == nil {
		err = r.Finish(out.End)
	}
	data, readErr := os.ReadFile(filepath.Join(dir, "timeline.csv"))
	if err := errors.Join(err, readErr); err != nil {
		t.Fatal(err)
	}
	rows := strings.Fields(string(data))
	return rows[0], rows[len(rows)-1]
}

func TestTheTimelineHasACurveForEachKind(t *testing.T) {
	p, o := herd(t), record.Options{Level: record.Statistical, Dir: t.TempDir()}
	r, err := record.New(p, o)
	if err != nil {
		t.Fatal(err)
	}
	header, last := timeline(t, p, r, o.Dir)
	if header != "time_s,time_ns,herd_agents,herd_healthy_agents,herd_ill_agents" || !strings.HasSuffix(last, ",10,0,10") {
		t.Errorf("the timeline has the columns %s, and ends with %s", header, last)
	}
}

func TestARecordingWithoutCurvesGetsThemOnlyOnRequest(t *testing.T) {
	// The recording of a gauge with the same labels has no curves, like those of earlier releases.
	model := sim.Define(sim.Model{Name: "test"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetSteps(sim.Second, sim.AllAtOnce)
		sim.Add(sim.DefineKind[int](b, "herd", ""), sim.Vec{}, 0)
		sim.DefineLabeledGauge(b, "herd", "agents", "agents, by kind", []string{"healthy", "ill"})
		return nil
	})
	for want, byLabel := range map[string][]string{
		"time_s,time_ns,herd_agents":                                     nil,
		"time_s,time_ns,herd_agents,herd_healthy_agents,herd_ill_agents": {"herd"},
	} {
		p := herd(t)
		p.ByLabel = byLabel
		plain, err := sim.NewProgram(model, &struct{}{}, torus(), 1, p.End)
		if err != nil {
			t.Fatal(err)
		}
		o := record.Options{Level: record.Statistical, Dir: t.TempDir(), Resumable: true, Rebin: true}
		r, err := record.New(plain, o)
		if err != nil {
			t.Fatal(err)
		}
		state, err := r.Save()
		if err := errors.Join(err, r.Close()); err != nil {
			t.Fatal(err)
		}
		if r, err = record.Resume(p, o, state); err != nil {
			t.Fatal(err)
		}
		if header, _ := timeline(t, p, r, o.Dir); header != want || len(r.Warnings()) > 0 {
			t.Errorf("got the columns %s and the warnings %q, want %s", header, r.Warnings(), want)
		}
	}
}
