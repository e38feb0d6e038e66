package scenario

// Family is like Hash, but leaves out the design and the values of the factors. Points of templates
// of one family are the same scenario if they have the same PointHash.
func (t *Template) Family() [32]byte {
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
// of the files among them.
func (t *Template) PointHash(i int) [32]byte {
	all := newHasher()
	levels, _ := t.levels(i) // A point that does not exist has no values.
	for k, v := range levels {
		if f := t.first.factors[k]; f.list == nil {
			h := newHasher()
			if x, problem := f.field.parse(v.node.Text, false); problem == nil {
				h.value(x)
			}
			v.sum = h.sum()
		}
		all.text(string(v.sum[:]))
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
