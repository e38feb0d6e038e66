package boids

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/simnode/simnode/internal/base/lots"
	"github.com/simnode/simnode/models/internal/modeltest"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

const sight = 15

type flier struct{ x, y, vx, vy float64 }

// loops is the model as plain loops, with the birds in cells of at least the sight.
type loops struct {
	side  float64
	birds []flier
	n     int
	cells [][]int32
}

func newLoops(side float64, birds []flier) *loops {
	l := &loops{side: side, birds: birds, n: int(side / sight)}
	l.cells = make([][]int32, l.n*l.n)
	for i := range birds {
		cell := l.cellOf(&birds[i])
		*cell = append(*cell, int32(i))
	}
	return l
}

func (l *loops) index(x float64) int      { return min(int(x/l.side*float64(l.n)), l.n-1) }
func (l *loops) cellOf(b *flier) *[]int32 { return &l.cells[l.index(b.y)*l.n+l.index(b.x)] }

func (l *loops) short(d float64) float64 {
	if d > l.side/2 {
		return d - l.side
	} else if d < -l.side/2 {
		return d + l.side
	}
	return d
}

// steer returns bird i after its turn.
func (l *loops) steer(i int32) flier {
	b, x, y, seen := l.birds[i], 0.0, 0.0, 0
	for row := l.index(b.y) + l.n - 1; row <= l.index(b.y)+l.n+1; row++ {
		for column := l.index(b.x) + l.n - 1; column <= l.index(b.x)+l.n+1; column++ {
			for _, j := range l.cells[row%l.n*l.n+column%l.n] {
				o, pull := &l.birds[j], 0.03
				dx, dy := l.short(o.x-b.x), l.short(o.y-b.y)
				squared := dx*dx + dy*dy
				if squared > sight*sight || j == i {
					continue
				}
				if seen++; squared < 1 {
					pull -= 0.015
				}
				x, y = x+pull*dx+0.05*o.vx, y+pull*dy+0.05*o.vy
			}
		}
	}
	x, y = b.vx+x/float64(max(seen, 1)), b.vy+y/float64(max(seen, 1))
	length := math.Sqrt(x*x + y*y)
	x, y = x/length, y/length
	return flier{l.side/2 + l.short(b.x+x-l.side/2), l.side/2 + l.short(b.y+y-l.side/2), x, y}
}

func (l *loops) put(i int32, b flier) {
	if from, to := l.cellOf(&l.birds[i]), l.cellOf(&b); from != to {
		at := slices.Index(*from, i)
		*from, *to = slices.Delete(*from, at, at+1), append(*to, i)
	}
	l.birds[i] = b
}

// initial returns the birds of a program that has not run.
func initial(p *sim.Program) (birds []flier) {
	for i, at := range p.EntityPos[:p.FirstTile-1] {
		s := (*bird)(p.Kinds[0].InitialStore().At(p.EntityState[i]))
		birds = append(birds, flier{at.X, at.Y, s.Heading.X, s.Heading.Y})
	}
	return birds
}

func TestHeadingsEqualPlainLoops(t *testing.T) { compareHeadings(t, "params.summed=false") }

func TestSummedHeadingsEqualPlainLoops(t *testing.T) { compareHeadings(t, "params.summed=true") }

func TestSummedFlockIsTheSameInRegionsAndUnderAudit(t *testing.T) {
	v := modeltest.Open(t, Model(), "boids", "params.summed=true", modeltest.AllAtOnce, modeltest.Steps(4))
	modeltest.SameInRegions(t, v)
	p, err := v.Program(1, false)
	if err != nil {
		t.Fatal(err)
	}
	p.Audit(0, new(sync.Mutex))
	out, err := node.Run(t.Context(), p, node.Options{Regions: 2, Workers: 2})
	if err != nil {
		t.Fatal(err)
	}
	if _, want := modeltest.Elapsed(t, v, 1, 1, 1); out.Digest != want {
		t.Errorf("digest %x under audit, %x without", out.Digest, want)
	}
}

func TestALoneBirdFliesAsFarWhenStepsAreSkipped(t *testing.T) {
	set := []string{"params.birds=1", "params.stretch=4", modeltest.Steps(9)}
	_, full := modeltest.Run(t, modeltest.Open(t, Model(), "boids", set...), 1, 1)
	_, coarse := modeltest.Run(t, modeltest.Open(t, Model(), "boids", append(set, modeltest.Stretched(t, 8))...), 1, 1)
	want, _ := full.Positions(1)
	got, _ := coarse.Positions(1)
	if got.Plus(want.Times(-1)).Length() > 1e-9 || full.Events-coarse.Events != 2*6 {
		t.Errorf("it ends at %v after %d events, and at %v after %d without skipping", got, coarse.Events, want, full.Events)
	}
}

func compareHeadings(t *testing.T, summed string) {
	const steps = 12
	for _, activation := range []sim.Activation{sim.OneAfterAnother, sim.AllAtOnce} {
		v := modeltest.Open(t, Model(), "boids", "params.activation="+string(activation), summed, modeltest.Steps(steps))
		p, err := v.Program(7, false)
		if err != nil {
			t.Fatal(err)
		}
		l, regions := newLoops(150, initial(p)), 4
		for step := range sim.Duration(steps) {
			var order []lots.Entry
			var next []flier
			for i := range l.birds {
				order = append(order, lots.Entry{Lot: lots.Draw(p.LotSeed(sim.Time(step*sim.Second+1)), uint64(i+1)), Value: uint64(i)})
				next = append(next, l.steer(int32(i)))
			}
			for _, turn := range new(lots.Sorter).Sort(order) {
				i := int32(turn.Value)
				if activation == sim.OneAfterAnother {
					next[i], regions = l.steer(i), 1
				}
				l.put(i, next[i])
			}
		}
		_, f := modeltest.Run(t, v, 7, regions)
		compared := 0
		sim.Each(f, sim.Kind[bird]{}, func(id sim.EntityID, s *bird) {
			if want := l.birds[id-1]; math.Hypot(s.Heading.X-want.vx, s.Heading.Y-want.vy) > 1e-9 {
				t.Fatalf("%s: bird %d has the heading %v, not (%v, %v)", activation, id, *s, want.vx, want.vy)
			}
			compared++
		})
		if compared != len(l.birds) {
			t.Errorf("%s: %d birds at the end", activation, compared)
		}
	}
}

// BenchmarkStandard times the large model of ABMFrameworksComparison, and the same with 100 times
// the area and the agents. The plain loops have one random stream, and no IDs, digest or
// checkpoints. On two Xeon cores, the engine takes 2.6 and 2.3 times as long as the loops. All at
// once and at 100 times the size, two workers gain 1.7 to 2.0 and two nodes 1.3 to 1.45. In runs
// this short, the first use of memory takes up to a fifth of the time.
//
// For docs/PERFORMANCE.md, MASON 22 ran in turn with the engine, outside this benchmark: the
// comparison's own code on Java 17 with the serial collector and a heap of 2 GB, after a warm-up.
// Each time is the best of two to four rounds, and a round is the median of at least three runs.
// The code was first made to follow its declarations: a Schelling agent moves in the grid that its
// neighbours read, dead animals leave field and schedule, and a bird's neighbours end at its sight.
// The large model is about level with MASON by default, and ahead only in the case "large-summed".
func BenchmarkStandard(b *testing.B) {
	for _, size := range []struct {
		name               string
		side, birds, steps int
	}{{"large", 150, 400, 100}, {"100-times", 1500, 40_000, 10}} {
		if testing.Short() && size.side > 150 {
			break
		}
		set := []string{fmt.Sprint("params.side=", size.side, " m"), fmt.Sprint("params.birds=", size.birds), modeltest.Steps(size.steps)}
		againstLoops := func(b *testing.B, summed string) {
			v := modeltest.Open(b, Model(), "boids", append(set, "params.summed="+summed)...)
			modeltest.AgainstLoops(b, v, func(seed int) func() {
				p, err := v.Program(uint64(seed), false)
				if err != nil {
					b.Fatal(err)
				}
				l, r := newLoops(float64(size.side), initial(p)), rand.New(rand.NewPCG(uint64(seed), 1))
				return func() {
					for range size.steps {
						for _, i := range r.Perm(size.birds) {
							l.put(int32(i), l.steer(int32(i)))
						}
					}
				}
			})
		}
		b.Run(size.name, func(b *testing.B) { againstLoops(b, "false") })
		b.Run(size.name+"-summed", func(b *testing.B) { againstLoops(b, "true") })
		b.Run(size.name+"-all-at-once", func(b *testing.B) {
			modeltest.TwoWorkers(b, modeltest.Open(b, Model(), "boids", append(set, modeltest.AllAtOnce)...))
		})
	}
}
