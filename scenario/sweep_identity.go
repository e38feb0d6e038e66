package scenario

import (
	"maps"
	"slices"
	"strconv"

	"github.com/simnode/simnode/internal/reading/paramstruct"
	"github.com/simnode/simnode/internal/results/formulas"
	"github.com/simnode/simnode/sim"
)

// Family is like Hash, but leaves out the design, and the order and the values of the factors. Points
// of templates of one family are the same scenario if they have the same PointHash.
func (t *Template) Family() [32]byte { return t.familyWithout() }

// FamilyOfRuns is like Family, but also leaves out the section results. It is for simnode's own
// sweeps.
func (t *Template) FamilyOfRuns() [32]byte { return t.familyWithout(formulas.Key) }

func (t *Template) familyWithout(sections ...string) [32]byte {
	l := *t.first
	l.params = l.shallowParams()
	l.root = l.root.Clone()
	l.root.Remove(sections...)
	l.warmUp = l.fixedWarmUp()
	varied := map[string]*factor{}
	for _, f := range l.factors {
		l.clearValue(f)
		varied[f.Path] = f
	}
	h := l.hashInputs(l.end, l.space)
	l.hashInputsFile(h)
	h.text("in any order") // It must never equal a ReleasedFamily, whose members have one order.
	l.hashMappings(h)
	l.record.hash(h)
	h.node(l.root.Present("start"))
	if l.space.Kind == sim.NoSpace { // as when a key of the space is varied
		space := l.root.Present("space")
		for _, key := range slices.Sorted(slices.Values(keysOf(space))) {
			h.text(key)
			h.node(space.Present(key))
		}
	}
	for _, path := range slices.Sorted(maps.Keys(varied)) {
		h.text(path)
		h.text(varied[path].field.measure.Name)
	}
	return h.sum()
}

// clearValue removes the value that a factor has at point 0. l must have its own tree and params.
func (l *loader) clearValue(f *factor) {
	switch {
	case f.param != nil:
		v := l.valueOf(f.param)
		if f.field != f.param {
			paramstruct.Unshare(v)
		}
		for _, step := range splitPath(f.Path)[len(splitPath("params."+f.param.name)):] {
			i, _ := strconv.Atoi(step) // resolve has checked the step, and setLevels the length
			v = v.Index(i)
		}
		v.SetZero()
	case f.Path == "end":
		l.end = 0
	case f.Path == inputsKey:
		l.root.Remove(inputsKey)
	case within(f.Path, "space"):
		l.space = sim.Space{}
		_ = l.set(f.at, f.Path, &node{}) // setLevels has set the same path
	}
}

// ReleasedFamily is the Family under which the releases up to 1.4 have stored a sweep. It depends
// on the order of the factors, and on the first value of some.
func (t *Template) ReleasedFamily() [32]byte {
	l := *t.first
	l.params = l.shallowParams()
	l.warmUp = l.fixedWarmUp()
	for _, f := range l.factors {
		// A value that is varied only in part, or names a file, stays as it is at point 0.
		if f.Path == "end" {
			l.end = 0
		} else if f.field == f.param && !f.readsFile() {
			l.valueOf(f.param).SetZero()
		}
	}
	h := l.hashInputs(l.end, l.space)
	l.hashInputsFile(h)
	l.record.hash(h)
	h.node(l.root.Present("start"))
	for _, f := range l.factors {
		h.text(f.Path)
		h.text(f.field.measure.Name)
	}
	return h.sum()
}

// PointHash covers the values of the factors at point i, however they are written, and the content
// of the files among them. order lists the paths of all factors, in the order in which to hash them.
func (t *Template) PointHash(i int, order []string) [32]byte {
	levels, _ := t.levels(i) // A point that does not exist has no values.
	sums := map[string][32]byte{}
	for k, v := range levels {
		f := t.first.factors[k]
		if f.list == nil {
			h := newHasher()
			if x, problem := f.field.parse(v.node.Text, false); problem == nil {
				h.value(x)
			}
			v.sum = h.sum()
		}
		sums[f.Path] = v.sum
	}
	all := newHasher()
	for _, path := range order {
		if sum, exists := sums[path]; exists {
			all.text(string(sum[:]))
		}
	}
	return all.sum()
}

// Axes returns the paths on each dimension of the design. Linked factors share one.
func (t *Template) Axes() [][]string {
	axes := make([][]string, len(t.first.sizes))
	for _, f := range t.first.factors {
		axes[f.axis] = append(axes[f.axis], f.Path)
	}
	return axes
}
