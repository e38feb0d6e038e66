package platform

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/base/resultpath"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// numericResult is a number among the results.
type numericResult struct {
	name string
	typ  script.Type
	of   func(f *sim.Final) float64
}

// allResults computes the results of a run. own holds the entries of the section results.
func (w *World) allResults(f *sim.Final, own map[string]*script.Expr) map[string]any {
	f.WholeRun() // the census is of the end, and each numericResult declares its own span
	results := w.standardResults(f)
	for _, o := range w.series {
		putResult(results, o.name, w.results(o, f))
	}
	for _, g := range w.numericResults {
		putResult(results, g.name, orNull(g.of(f)))
	}
	w.machines.addResults(f, results)
	for name, e := range own {
		results[name] = w.result(e, &resultSource{final: f})
	}
	for _, review := range w.reviews {
		review(f)
	}
	return results
}

// resultPaths returns the paths of what allResults computes, without the section results.
func (w *World) resultPaths() (paths []string) {
	for _, o := range w.series {
		for _, s := range o.statistics() {
			suffix := strings.TrimSuffix("."+s.name, ".")
			if !o.labeled() {
				paths = append(paths, o.name+suffix)
				continue
			}
			paths = append(paths, o.name+cmp.Or(suffix, ".total"),
				o.name+"."+resultpath.ByLabel+"."+resultpath.AnyLabel+suffix)
		}
	}
	for _, g := range w.numericResults {
		paths = append(paths, g.name)
	}
	for _, t := range w.templates {
		paths = append(paths, "platforms."+t.name)
	}
	for _, name := range w.sides.names {
		paths = append(paths, "strength."+name)
	}
	total, ofOne := w.machines.paths()
	return slices.Concat(paths, total, ofOne)
}

func putResult(results map[string]any, path string, value any) {
	first, rest, isGroup := strings.Cut(path, ".")
	if !isGroup {
		results[first] = value
		return
	}
	if _, exists := results[first].(map[string]any); !exists {
		results[first] = map[string]any{}
	}
	putResult(results[first].(map[string]any), rest, value)
}

func orNull(x float64) any {
	if math.IsNaN(x) || math.IsInf(x, 0) {
		return nil
	}
	return x
}

// result computes an expression of the section results. It is nil if that fails, as in a division
// by a count of 0.
func (w *World) result(e *script.Expr, from *resultSource) (value any) {
	defer func() {
		if r := recover(); r != nil {
			if _, ok := r.(*sim.Breach); !ok {
				panic(r)
			}
		}
	}()
	frame := &w.newPlatform(w.frameSlots).frame
	frame.Self = unsafe.Pointer(from)
	if e.Type.Kind == script.Bool {
		value = (*bool)(nil) // If the expression fails, a sweep still knows the type.
		return e.Bool(frame)
	}
	return orNull(e.Number(frame))
}

// census is the number of platforms of each template at the end, and the strength of each side.
type census struct {
	counts    [maxTemplates]int
	strengths [maxSides + 1]float64
}

// presence is what the census reads of a platform. It has no padding, so nodes only copy it.
type presence struct {
	Strength float64
	Side     uint32
	// Count is 0 for a platform that is stowed or whose track has not begun, and otherwise 1.
	Count uint32
}

func (t *template) presenceOf(state *core) presence {
	isStowed := t.ride.template != nil && t.rideIn(state).Stage == rideStowed
	if isStowed || state.Absent {
		return presence{}
	}
	return presence{Strength: state.Public.Strength, Side: state.Public.Side, Count: 1}
}

// projectUnread leaves only their presence of the platforms whose states no result reads.
func (c *compiler) projectUnread() {
	for _, t := range c.world.templates {
		t.isReadAtEnd = t.isReadAtEnd || c.keepsStates
		if !t.isReadAtEnd {
			sim.Project(t.kind, t.presenceOf)
		}
	}
}

// takeCensus adds the strengths in the order of IDs, so that no layout changes their rounding.
func (w *World) takeCensus(f *sim.Final) (c census) {
	f.Sent(func(_ sim.EntityID, kind uint16, state unsafe.Pointer) bool {
		t := w.byKind[kind]
		if t == nil {
			return true
		}
		var p presence
		if t.isReadAtEnd {
			p = t.presenceOf((*core)(state))
		} else {
			p = *(*presence)(state)
		}
		c.strengths[p.Side] += p.Strength
		c.counts[t.number] += int(p.Count)
		return true
	})
	return c
}

func (w *World) standardResults(f *sim.Final) map[string]any {
	c, results := w.takeCensus(f), map[string]any{"platforms": map[string]any{}}
	for _, t := range w.templates {
		putResult(results, "platforms."+t.name, c.counts[t.number])
	}
	for i, name := range w.sides.names {
		putResult(results, "strength."+name, orNull(c.strengths[i+1]))
	}
	return results
}
