package streets

import (
	"cmp"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/boxindex"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/sim"
)

// This file joins the ends of lines to the lines that they almost touch.

const (
	// usualJoin is the widest gap that is closed, in metres. It covers coordinates that were
	// rounded to six decimals of a degree, and is far less than the width of any road.
	usualJoin = 0.2
	// maxJoin bounds the gap that a mapping may close.
	maxJoin = 100
	// detour is how many times as long as a gap the way round must be. Otherwise the gap is none:
	// the lines are short, or part at a sharp angle.
	detour = 20
	// headroom is the difference in altitude, in metres, at which one line passes over another.
	headroom = 2

	metresPerDegree = 111_195
)

// lineEnd is a vertex at which a line ends.
type lineEnd struct {
	vertex int32
	// isDead is set if all steps from the end lead to the same vertex.
	isDead bool
	// near holds the steps within reach that do not begin or end here, in ascending order.
	near []int32
}

// foot is the point of a step that is nearest to an end.
type foot struct {
	step int32
	// share is how far along the step the point lies, from 0 to 1.
	share float64
	// gap is the distance from the end in metres.
	gap float64
}

// joiner finds the gaps in a mesh.
type joiner struct {
	*mesh
	earth bool
	// within is the widest gap to close, in metres.
	within float64
	// leader holds, for a vertex that is joined to others, one that is nearer to their common
	// leader.
	leader map[int32]int32
	// feet holds, for a leader that is joined to a step, the place on that step.
	feet map[int32]foot

	// joined counts the ends that are joined to something.
	joined int
	// deadEnds counts the dead ends that remain, and gaps holds the distance to another line of
	// those that have one within evidence.NearMiss.
	deadEnds int
	gaps     []float64
	// isCrowded is set if the search was given up, because nearly all lines lie on each other.
	isCrowded bool
}

// findJoins looks at the vertices at which lines end.
func findJoins(m *mesh, vertices []int32, earth bool, within float64) *joiner {
	j := &joiner{mesh: m, earth: earth, within: within, leader: map[int32]int32{}, feet: map[int32]foot{}}
	if within == 0 {
		return j
	}
	slices.Sort(vertices)
	var ends []lineEnd
	for _, v := range slices.Compact(vertices) {
		if exits := m.vertices[v].exits; len(exits) > 0 {
			leadsElsewhere := func(s int32) bool { return m.steps[s].to != m.steps[exits[0]].to }
			ends = append(ends, lineEnd{vertex: v, isDead: !slices.ContainsFunc(exits, leadsElsewhere)})
		}
	}
	if j.isCrowded = !j.findNear(ends); j.isCrowded {
		return j
	}
	across := make([][]foot, len(ends))
	for i := range ends {
		across[i] = j.joinVertices(&ends[i])
	}
	j.joinSteps(ends, across)
	isLeader := map[int32]bool{}
	for v := range j.leader {
		isLeader[j.leaderOf(v)] = true
	}
	for i, e := range ends {
		leader := j.leaderOf(e.vertex)
		if _, hasFoot := j.feet[leader]; hasFoot || isLeader[leader] {
			j.joined++
		} else if e.isDead {
			j.deadEnds++
			if len(across[i]) > 0 {
				j.gaps = append(j.gaps, across[i][0].gap)
			}
		}
	}
	return j
}

// offset returns the metres east and north from one position to another that is near.
func offset(from, to sim.Vec, earth bool) (x, y float64) {
	if !earth {
		return to.X - from.X, to.Y - from.Y
	}
	east := math.Remainder(to.X-from.X, 360) * metresPerDegree
	return fp.Unfused(east * fp.Cos(from.Y*math.Pi/180)), fp.Unfused((to.Y - from.Y) * metresPerDegree)
}

// margins returns the differences of coordinates that cover so many metres around a latitude.
func margins(metres, latitude float64, earth bool) (x, y float64) {
	if !earth {
		return metres, metres
	}
	y = metres / metresPerDegree
	return y / max(fp.Cos(min(math.Abs(latitude)+y, 90)*math.Pi/180), 1e-6), y
}

func (j *joiner) distance(from, to int32) float64 {
	return fp.Norm(offset(j.vertices[from].at, j.vertices[to].at, j.earth))
}

// endsOfStep returns the vertices at which a step begins and ends.
func (m *mesh) endsOfStep(s int32) (from, to int32) { return m.steps[s^1].to, m.steps[s].to }

// pointOf returns the position of a foot.
func (j *joiner) pointOf(f foot) sim.Vec {
	from, to := j.endsOfStep(f.step)
	a, b := j.vertices[from].at, j.vertices[to].at
	if j.earth {
		b.X = a.X + math.Remainder(b.X-a.X, 360)
	}
	between := func(low, high float64) float64 { return low + fp.Unfused(f.share*(high-low)) }
	return sim.Vec{X: between(a.X, b.X), Y: between(a.Y, b.Y), Z: between(a.Z, b.Z)}
}

func (j *joiner) footOf(v, s int32) foot {
	from, to := j.endsOfStep(s)
	at := j.vertices[v].at
	ax, ay := offset(at, j.vertices[from].at, j.earth)
	bx, by := offset(at, j.vertices[to].at, j.earth)
	dx, dy := bx-ax, by-ay
	f := foot{step: s}
	if square := fp.Unfused(dx*dx) + fp.Unfused(dy*dy); square > 0 {
		f.share = min(max(-(fp.Unfused(ax*dx)+fp.Unfused(ay*dy))/square, 0), 1)
	}
	f.gap = fp.Norm(offset(at, j.pointOf(f), j.earth))
	return f
}

// findNear fills in the steps near each end. It returns false if there are far too many.
func (j *joiner) findNear(ends []lineEnd) bool {
	widest := max(j.within, evidence.NearMiss)
	index := boxindex.New(len(ends), func(i int) boxindex.Box {
		at := j.vertices[ends[i].vertex].at
		return boxindex.At(at.X, at.Y)
	})
	budget := 16*len(j.steps) + 1<<20
	for s := int32(0); int(s) < len(j.steps) && budget > 0; s += 2 {
		from, to := j.endsOfStep(s)
		visitAlong(&index, j.vertices[from].at, j.vertices[to].at, widest, j.earth, func(i int) {
			e := &ends[i]
			if e.vertex == from || e.vertex == to || (len(e.near) > 0 && e.near[len(e.near)-1] == s) {
				return
			}
			gap := j.footOf(e.vertex, s).gap
			if gap <= widest {
				budget--
			}
			if gap <= j.within || (e.isDead && gap <= widest) {
				e.near = append(e.near, s)
			}
		})
	}
	return budget > 0
}

// visitAlong visits at least the points within so many metres of a straight piece, in any order.
func visitAlong(index *boxindex.Index, a, b sim.Vec, metres float64, earth bool, visit func(point int)) {
	if earth {
		b.X = a.X + math.Remainder(b.X-a.X, 360)
	}
	mx, my := margins(1.01*metres, max(math.Abs(a.Y), math.Abs(b.Y)), earth)
	dx, dy := b.X-a.X, b.Y-a.Y
	for _, turn := range []float64{0, -360, 360} {
		west, east := min(a.X, b.X)-mx+turn, max(a.X, b.X)+mx+turn
		switch {
		case turn != 0 && (!earth || west > 180 || east < -180):
		case math.Abs(dx) > 100*mx && math.Abs(dy) > 100*my: // The box of a long diagonal holds too much.
			side := func(x, y float64) float64 { return fp.Unfused((x-a.X-turn)*dy) - fp.Unfused((y-a.Y)*dx) }
			width := fp.Unfused(mx*math.Abs(dy)) + fp.Unfused(my*math.Abs(dx))
			index.Between(side, -width, width, visit)
		default:
			box := boxindex.At(west, min(a.Y, b.Y)-my).With(east, max(a.Y, b.Y)+my)
			index.Overlapping(box, func(point int) bool {
				visit(point)
				return true
			})
		}
	}
}

// waysFrom returns the metres along the lines from a vertex to those within a limit.
func (j *joiner) waysFrom(start int32, limit float64) func(v int32) float64 {
	const mostSteps = 2000
	metres := map[int32]float64{start: 0}
	taken := 0
	for queue := []int32{start}; len(queue) > 0; queue = queue[1:] {
		exits := j.vertices[queue[0]].exits
		for _, s := range exits[:min(len(exits), mostSteps-taken)] {
			taken++
			to := j.steps[s].to
			way := metres[queue[0]] + j.distance(queue[0], to)
			if known, isKnown := metres[to]; way <= limit && (!isKnown || way < known) {
				metres[to] = way
				queue = append(queue, to)
			}
		}
	}
	return func(v int32) float64 {
		if way, isKnown := metres[v]; isKnown {
			return way
		}
		return math.Inf(1)
	}
}

// isLevel reports whether two positions may meet. An altitude of 0 stands for none.
func isLevel(a, b sim.Vec) bool { return a.Z == 0 || b.Z == 0 || math.Abs(a.Z-b.Z) < headroom }

// joinVertices joins an end to the vertices across a gap. It returns the feet of all steps that lie
// across a gap, the nearest first.
func (j *joiner) joinVertices(e *lineEnd) (across []foot) {
	if len(e.near) == 0 {
		return nil
	}
	end := &j.vertices[e.vertex]
	feet := make([]foot, len(e.near))
	widest := j.within
	for i, s := range e.near {
		feet[i] = j.footOf(e.vertex, s)
		widest = max(widest, feet[i].gap)
	}
	wayTo := j.waysFrom(e.vertex, detour*widest)
	for _, f := range feet {
		from, to := j.endsOfStep(f.step)
		for _, v := range [2]int32{from, to} {
			gap := j.distance(e.vertex, v)
			if gap <= j.within && wayTo(v) > detour*gap && isLevel(end.at, j.vertices[v].at) {
				j.unite(e.vertex, v)
			}
		}
		length := j.distance(from, to)
		way := min(wayTo(from)+fp.Unfused(f.share*length), wayTo(to)+fp.Unfused((1-f.share)*length))
		passes := j.road(f.step).isOffGround && !j.road(end.exits[0]).isOffGround
		if way > detour*f.gap && !passes && isLevel(end.at, j.pointOf(f)) {
			across = append(across, f)
		}
	}
	slices.SortStableFunc(across, func(a, b foot) int { return cmp.Compare(a.gap, b.gap) })
	return across
}

// joinSteps joins the dead ends to the steps that they touch between two vertices. Where lines go
// on from an end, they merely cross such a step, unless the file seldom has a vertex at a junction.
func (j *joiner) joinSteps(ends []lineEnd, across [][]foot) {
	dead := 0
	for i, e := range ends {
		if e.isDead {
			dead++
			j.joinStep(e, across[i])
		}
	}
	if evidence.IsUnsplit(len(j.feet), dead) {
		for i, e := range ends {
			j.joinStep(e, across[i])
		}
	}
}

// joinStep joins an end to the nearest step that it touches, unless it shares a vertex with it.
func (j *joiner) joinStep(e lineEnd, across []foot) {
	leader := j.leaderOf(e.vertex)
	if _, hasFoot := j.feet[leader]; hasFoot {
		return
	}
	for _, f := range across {
		from, to := j.endsOfStep(f.step)
		if f.gap <= j.within && j.leaderOf(from) != leader && j.leaderOf(to) != leader {
			j.feet[leader] = f
			return
		}
	}
}

func (j *joiner) leaderOf(v int32) int32 {
	next, isLed := j.leader[v]
	if !isLed {
		return v
	}
	j.leader[v] = j.leaderOf(next)
	return j.leader[v]
}

// unite makes two vertices one. The one with more steps stays in its place, or else the first.
func (j *joiner) unite(a, b int32) {
	a, b = j.leaderOf(a), j.leaderOf(b)
	if cmp.Or(len(j.vertices[b].exits)-len(j.vertices[a].exits), int(a-b)) > 0 {
		a, b = b, a
	}
	if a != b {
		j.leader[b] = a
	}
}

// mend returns the features with the gaps closed. index finds the vertex of a position.
func (j *joiner) mend(features []geodata.Feature, index map[[2]int64]int32) []geodata.Feature {
	// cuts holds the feet between two vertices, in both directions.
	cuts := map[[2]int32][]foot{}
	for _, f := range j.feet {
		from, to := j.endsOfStep(f.step)
		cuts[[2]int32{from, to}] = append(cuts[[2]int32{from, to}], f)
		cuts[[2]int32{to, from}] = append(cuts[[2]int32{to, from}], f)
	}
	for pair, feet := range cuts {
		along := func(f foot) float64 {
			if j.steps[f.step].to == pair[0] {
				return 1 - f.share
			}
			return f.share
		}
		slices.SortFunc(feet, func(a, b foot) int {
			return cmp.Or(cmp.Compare(along(a), along(b)), int(a.step-b.step), cmp.Compare(a.share, b.share))
		})
	}
	mendLine := func(line []sim.Vec, isLine bool) (mended []sim.Vec) {
		before := int32(-1)
		for _, at := range line {
			v, isVertex := index[geodata.VertexKey(at, j.earth)]
			if !isVertex {
				mended = append(mended, at)
				before = -1
				continue
			}
			if isLine {
				for _, f := range cuts[[2]int32{before, v}] {
					mended = append(mended, j.pointOf(f))
				}
			}
			before = v
			if f, hasFoot := j.feet[j.leaderOf(v)]; hasFoot {
				mended = append(mended, j.pointOf(f))
			} else {
				mended = append(mended, j.vertices[j.leaderOf(v)].at)
			}
		}
		return mended
	}
	features = slices.Clone(features)
	for i := range features {
		f := &features[i]
		f.Points = mendLine(f.Points, false)
		f.Lines = slices.Clone(f.Lines)
		for k, line := range f.Lines {
			f.Lines[k] = mendLine(line, true)
		}
	}
	return features
}
