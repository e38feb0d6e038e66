package e2e

import (
	"context"
	"math"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// visit is a job whose times are whole seconds, so that many events coincide. Patience -1 is
// unlimited.
type visit struct{ At, Service, Patience, Priority int }

// fate is when a job left the queue, and why.
type fate struct {
	At              int
	Served, Reneged bool
}

type desk struct {
	Line  sim.Queue[int]
	Fates []fate
}

type deskResource = sim.Resource[desk, int]

const deskEnd = 200

func wholeSeconds(n int) sim.Duration { return sim.Duration(n) * sim.Second }

// runDesk calls arrive for each visit. Jobs finish before others arrive at the same time.
func runDesk(servers int, visits []visit, arrive func(*deskResource, *sim.Context, *desk, int)) (r *deskResource, f *sim.Final, fates []fate, err error) {
	var k sim.Kind[desk]
	m := sim.Define(sim.Model{Name: "desk"}, func(b *sim.Builder, _ *sim.None) error {
		k = sim.DefineKind[desk](b, "desk", "")
		come, done := sim.DefineEvent[int](b, "come", sim.Planned), sim.DefineEvent[sim.None](b, "done", sim.State)
		r = sim.DefineResource(b, k, sim.ResourceSpec[desk, int]{
			Name: "desk", Labels: []string{"unused", "used"}, Servers: []int{9, servers},
			Queue: func(s *desk) *sim.Queue[int] { return &s.Line },
			Start: func(c *sim.Context, s *desk, i int, waited sim.Duration) {
				s.Fates[i] = fate{At: visits[i].At + int(waited.Seconds()), Served: true}
				done.Schedule(c, wholeSeconds(visits[i].Service), sim.None{})
			},
			Renege: func(c *sim.Context, s *desk, i int) { s.Fates[i] = fate{At: int(c.Now().Seconds()), Reneged: true} },
		})
		sim.Handle(k, come, func(c *sim.Context, s *desk, i int) { arrive(r, c, s, i) })
		sim.Handle(k, done, func(c *sim.Context, s *desk, _ sim.None) { r.Release(c, s) })
		id := sim.Add(k, sim.Vec{}, desk{sim.Queue[int]{Label: 1}, make([]fate, len(visits))})
		for i, v := range visits {
			come.Init(b, id, sim.Time(wholeSeconds(v.At)), i)
		}
		return nil
	})
	p, err := sim.NewProgram(m, m.NewParams(), sim.Space{}, 1, sim.Time(wholeSeconds(deskEnd)))
	if err != nil {
		return nil, nil, nil, err
	}
	rec, err := record.New(p, record.Options{})
	if err != nil {
		return nil, nil, nil, err
	}
	out, err := node.Run(context.Background(), p, node.Options{Regions: 1, Workers: 1, Sink: rec})
	if err != nil {
		return nil, nil, nil, err
	}
	f = out.Final(rec)
	sim.Each(f, k, func(_ sim.EntityID, s *desk) { fates = s.Fates })
	return r, f, fates, rec.Finish(out.End)
}

// stepDesk is the reference, which steps through the seconds. It also returns the sums of the four
// series.
func stepDesk(servers int, visits []visit) ([]fate, [4]int) {
	fates := make([]fate, len(visits))
	var line, ends []int
	var wait, waiting, busy, reneged int
	for now := range deskEnd {
		serve := func() {
			slices.SortStableFunc(line, func(a, b int) int { return visits[a].Priority - visits[b].Priority })
			for ; len(line) > 0 && len(ends) < servers; line = line[1:] {
				v := visits[line[0]]
				fates[line[0]], ends, wait = fate{At: now, Served: true}, append(ends, now+v.Service), wait+now-v.At
			}
		}
		ends = slices.DeleteFunc(ends, func(end int) bool { return end == now })
		serve()
		for i, v := range visits {
			if v.At == now {
				line = append(line, i)
				serve()
			}
		}
		for _, i := range line {
			if visits[i].At+visits[i].Patience == now {
				fates[i], reneged = fate{At: now, Reneged: true}, reneged+1
			}
		}
		line = slices.DeleteFunc(line, func(i int) bool { return fates[i].Reneged })
		waiting, busy = waiting+len(line), busy+len(ends)
	}
	return fates, [4]int{wait, waiting, busy, reneged}
}

func TestResourceAgreesWithBruteForce(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		draw := func(name string, low, high int) int { return rapid.IntRange(low, high).Draw(t, name) }
		servers, visits := draw("servers", 0, 4), make([]visit, draw("visits", 5, 60))
		for i := range visits {
			visits[i] = visit{draw("at", 0, 30), draw("service", 1, 8), draw("patience", -1, 20), draw("priority", -1, 2)}
		}
		r, f, got, err := runDesk(servers, visits, func(r *deskResource, c *sim.Context, s *desk, i int) {
			patience := wholeSeconds(visits[i].Patience)
			if patience < 0 {
				patience = sim.Forever
			}
			r.Request(c, s, i, visits[i].Priority, patience)
			if s.Line.Waiting() > 0 && s.Line.Busy() != servers {
				t.Errorf("jobs wait while %d servers are busy", s.Line.Busy())
			}
		})
		want, sums := stepDesk(servers, visits)
		if err != nil || !slices.Equal(got, want) {
			t.Fatalf("got %v (%v), want %v", got, err, want)
		}
		for i, st := range []sim.Stats{r.Wait.Of(f), r.Waiting.Of(f), r.Busy.Of(f), r.Reneged.Of(f)} {
			if st.Sum != float64(sums[i]) || st.ByLabel[1].Sum != st.Sum || st.ByLabel[0].Count != 0 {
				t.Errorf("series %d: sum %g, labels %+v, want %d", i, st.Sum, st.ByLabel, sums[i])
			}
		}
	})
}

func TestResourceMisuse(t *testing.T) {
	for want, arrive := range map[string]func(*deskResource, *sim.Context, *desk, int){
		"no server is in use": func(r *deskResource, c *sim.Context, s *desk, _ int) { r.Release(c, s) },
		"is negative":         func(r *deskResource, c *sim.Context, s *desk, i int) { r.Request(c, s, i, 0, -1) },
		"has no label 2":      func(r *deskResource, c *sim.Context, s *desk, i int) { s.Line.Label = 2; r.Request(c, s, i, 0, 0) },
		"job is missing":      func(r *deskResource, c *sim.Context, s *desk, i int) { r.Request(c, s, i, 0, 1); *s = desk{} },
		`label "used" is NaN`: func(r *deskResource, c *sim.Context, _ *desk, _ int) { r.Busy.Set(c, 1, math.NaN()) },
	} {
		if _, _, _, err := runDesk(0, []visit{{}}, arrive); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	if _, _, _, err := runDesk(-1, nil, nil); err == nil || !strings.Contains(err.Error(), "-1 servers") {
		t.Error(err)
	}
}
