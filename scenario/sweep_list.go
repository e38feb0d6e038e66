package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/scenario/internal/yamltree"
	"github.com/simnode/simnode/textfile"
)

// This file reads a sweep.table that has a mapping on each line. Its values are read as those of
// --set are, so no point affects how another is read, and a point can leave a parameter alone.

// isPointList reports whether the file of sweep.table has that format.
func isPointList(name string) bool { return strings.HasSuffix(strings.ToLower(name), ".jsonl") }

// listedPoint is one line of the file.
type listedPoint struct {
	at place
	// values has the values that the point names.
	values map[*factor]*node
}

// readPointList makes a factor of each parameter that any point names.
func (sr sweepReader) readPointList(n *node) {
	data, ok := sr.readNamed(pointTableKey, n, maxFile, tooLargeFile(n.Text, maxFile))
	if !ok {
		return
	}
	before := sr.count
	at := place{File: shownName(sr.files, n.Text), Column: 1}
	data, err := textfile.Decode(migrateText(data, sr.options.isSpared()))
	if err != nil {
		sr.add(place{File: at.File}, pointTableKey, &fault{Text: err.Error(), SparesStored: true})
		return
	}
	var points []listedPoint
	for line := range strings.Lines(string(data)) {
		at.Line++
		if strings.TrimSpace(line) == "" {
			continue
		}
		p := listedPoint{at, map[*factor]*node{}}
		if v := sr.parseSet(at, "", line); v != nil {
			sr.readListedName(at, v)
			sr.readListedValues(p, "", v)
		}
		if sr.count != before {
			return
		}
		points = append(points, p)
	}
	if len(points) == 0 || len(points) > maxSweepRows {
		sr.add(n.At, pointTableKey, faultf(fmt.Sprintf("expected 1 to %d", maxSweepRows),
			"the file has %d points", len(points)))
		return
	}
	if len(sr.factors) == 0 { // Otherwise the first factor makes the axis.
		sr.sizes = []int{len(points)}
	}
	for i := 0; i < len(sr.factors) && sr.count == before; i++ {
		sr.readListedFactor(sr.factors[i], points)
	}
}

// readListedName records the name in the line of a point, and removes it from the line.
func (sr sweepReader) readListedName(at place, line *node) {
	key := sr.headingOfNames()
	name := ""
	if line.Kind == yamltree.Mapping && key != "" {
		if n := line.Present(key); n != nil && n.Kind == yamltree.Scalar {
			name = n.Text
		} else if n != nil {
			sr.add(at, key, faultf("put it in quotes", "expected the point's name, not %v", n.Kind))
		}
		line.Remove(key)
	}
	sr.addName(at, name)
}

// readListedValues adds to a point the values in a mapping, which is its line or a group in it.
func (sr sweepReader) readListedValues(p listedPoint, group string, n *node) {
	if n.Kind != yamltree.Mapping {
		sr.add(p.at, group, faultf(`write, for example, {"servers": 2, "service": "90 s"}`,
			"expected a mapping, not %v", n.Kind))
		return
	}
	for _, e := range n.Entries {
		path := group + "." + e.Key
		if group == "" {
			path = sr.listedPath(e.Key)
		}
		if sr.isGroup(path) {
			sr.readListedValues(p, path, e.Value)
			continue
		}
		switch f, problem := sr.listedFactor(p.at, path); {
		case problem != nil:
			sr.add(p.at, path, problem)
		case p.values[f] != nil:
			sr.add(p.at, path, faultf("keep one", "is given twice"))
		case e.Value.Kind == yamltree.Null:
			sr.add(p.at, path, faultf("leave it out to keep the scenario's value", "has no value"))
		default:
			p.values[f] = e.Value
		}
	}
}

// listedPath returns the path for a key of a point: a parameter's name, or else a path such as end.
func (sr sweepReader) listedPath(key string) string {
	param := "params." + key
	isParam := sr.paramAt(param) != nil || sr.isGroup(param)
	first, _, _ := strings.Cut(key, ".")
	isPath := slices.Contains([]string{"params", "space", "seed", "end", warmUpKey, inputsKey}, first)
	if isPath && !isParam {
		return key
	}
	return param
}

// listedFactor returns the factor for a path, and adds it if the path is new.
func (sr sweepReader) listedFactor(at place, path string) (*factor, *fault) {
	if i := slices.IndexFunc(sr.factors, func(f *factor) bool { return f.Path == path }); i >= 0 {
		return sr.factors[i], nil
	}
	f := &factor{Factor: Factor{Path: path}, at: at, tabled: true, listed: true}
	if problem := sr.resolve(f); problem != nil {
		return nil, problem
	}
	sr.factors = append(sr.factors, f)
	return f, nil
}

// readListedFactor reads the value of a factor at each point.
func (sr sweepReader) readListedFactor(f *factor, points []listedPoint) {
	usual := sr.unvariedValue(f)
	if f.field == f.param && sr.givenParam(f.param.name) == nil {
		f.omitted = usual
	}
	items := make([]*node, len(points))
	for i, p := range points {
		if items[i] = p.values[f]; items[i] != nil {
			continue
		}
		items[i] = usual
		if usual == nil {
			sr.add(p.at, f.Path, faultf("give it a value in every point, or in the scenario",
				"missing, although other points have it"))
			return
		}
	}
	sr.readList(f, items)
}

// unvariedValue returns the value that a factor's path has without the sweep, or nil.
func (sr sweepReader) unvariedValue(f *factor) *node {
	n, steps := sr.root, splitPath(f.Path)
	if p := f.param; p != nil {
		e := sr.givenParam(p.name)
		if e == nil && p.hasDefault {
			e = sr.defaultEntry(p)
			sr.files.allowBuiltin(e.Value.Text)
		}
		if e == nil {
			return nil
		}
		n, steps = e.Value, steps[len(splitPath("params."+p.name)):]
	}
	for i := 0; i < len(steps) && n != nil; i++ {
		n = n.Child(steps[i])
	}
	switch {
	case n != nil && n.Kind != yamltree.Null:
		return n
	case f.Path == warmUpKey:
		return &node{Kind: yamltree.Scalar, At: f.at, Text: "0 s"}
	case f.Path == inputsKey:
		return &node{Kind: yamltree.Scalar, At: f.at}
	}
	return nil
}

// removeParam leaves a parameter to its default.
func (t *tree) removeParam(f *field) {
	keys, section := f.keys(), t.root
	for _, key := range keys[:len(keys)-1] {
		section = section.Present(key)
	}
	section.Remove(keys[len(keys)-1])
}
