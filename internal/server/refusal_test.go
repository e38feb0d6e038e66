package server

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server/internal/replica"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

const (
	tills = 30
	// faultySale is the sale at which a till makes its mistake, after many values have been summed.
	faultySale = 400
)

type tillParams struct {
	Mistake string `param:"mistake" doc:"what the recorder refuses"`
}

type tillState struct{ Sales uint64 }

type sale struct {
	Size float64 `col:"size"`
}

// tillModel is a model whose tills sell once a second, and at last observe what cannot be recorded.
func tillModel() sim.Model {
	about := sim.Model{Name: "shop", Summary: "sells", Doc: "A model for tests.", Source: "none", Check: "none", Version: 1}
	return sim.Define(about, func(b *sim.Builder, p *tillParams) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		till := sim.DefineKind[tillState](b, "till", "sells")
		sell := sim.DefineEvent[sim.None](b, "sell", sim.State)
		sales := sim.DefineTable[sale](b, "sales", "each sale")
		count := sim.DefineCounter(b, "count", "1", "sales")
		size := sim.DefineSample(b, "size", "1", "their sizes")
		goods := sim.DefineKeyedSeries(b, sim.CounterSeries, "goods", "1", "by kind", func(key uint64) string { return fmt.Sprint(key) })
		sim.OnStart(till, func(c *sim.Context, _ *tillState) { sell.Schedule(c, c.Rand().ExpDuration(sim.Second), sim.None{}) })
		sim.Handle(till, sell, func(c *sim.Context, s *tillState, _ sim.None) {
			s.Sales++
			x := c.Rand().Float64()
			sales.Write(c, sale{x})
			count.Add(c, 1)
			if p.Mistake == "value" && s.Sales == faultySale && c.Self() == tills {
				x = math.NaN()
			}
			size.Observe(c, x)
			key := uint64(0)
			if p.Mistake == "label" { // each member alone stays far below the limit
				key = uint64(c.Self())<<32 | s.Sales/12
			}
			goods.Add(c, key, 1)
			c.Again(sim.Second)
		})
		for range tills {
			sim.Add(till, sim.Vec{}, tillState{})
		}
		return nil
	})
}

// With the earlier end, the run is over before the coordinator hears of the refusal. The resume
// has recorded labels that no member observes again.
//
//simnode:race
func TestRefusedObservationLeavesTheErrorAndFilesOfOneProcess(t *testing.T) {
	t.Parallel()
	shops := []sim.Model{tillModel()}
	c := client(t, testCluster(t, 3, func(c *Config) { c.Models = shops })[0])
	for _, x := range []struct{ mistake, firstEnd, end string }{
		{"value", "", "2000 s"}, {"label", "", "2000 s"}, {"label", "", "397 s"}, {"label", "200 s", "2000 s"},
	} {
		text := fmt.Sprintf("model: shop\nend: %s\nparams: {mistake: %s}\n", x.end, x.mistake)
		o := session.Options{Models: shops, File: file(t, text), Out: t.TempDir()}
		_, want := session.Start(patient(t), o).Wait(patient(t))
		if want == nil {
			t.Fatalf("%v: one process does not fail", x)
		}
		job, err := session.Submit(patient(t), c, "", session.Options{Models: shops, File: o.File, Nodes: 3, End: x.firstEnd})
		must(t, err)
		if x.firstEnd != "" {
			waitForEnd(t, c, job.ID)
			_, err = c.Resume(patient(t), job.ID, api.Resumption{End: x.end})
			must(t, err)
		}
		if last := waitForEnd(t, c, job.ID); last.Phase != control.Failed || !strings.HasPrefix(last.Reason, want.Error()) {
			t.Fatalf("%v: %+v, but in one process: %v", x, last, want)
		}
		got := fetch(t, c, job.ID).files
		names := []string{"sales.csv", "series.csv", "series.labels.csv"}
		if x.firstEnd == "" { // another end makes the timeline an estimate
			names = append(names, "timeline.csv")
		}
		for _, name := range names {
			data, err := os.ReadFile(filepath.Join(o.Out, name))
			if must(t, err); !bytes.Equal(got[name], data) {
				t.Errorf("%v: %s is\n%.600s\nbut in one process\n%.600s", x, name, got[name], data)
			}
		}
	}
}

func TestRecordingThatEndsAnswersEverySaveOnce(t *testing.T) {
	r := &recording{}
	r.more = sync.NewCond(&r.mu)
	answers := 0
	save := work{kind: saveWork, saved: func(_ replica.Recorded, err error) {
		if errors.Is(err, errRecordingOver) {
			answers++
		}
	}}
	r.put(save)
	r.close()
	r.put(save)
	r.close()
	if answers != 2 {
		t.Errorf("%d answers to a queued save and a late one", answers)
	}
}
