package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/internal/results/design"
	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// maxAnalysed limits the points of a design for sensitivity, whose means are all kept in memory.
const maxAnalysed = 1_000_000

// sweepPlan is a sweep with its factors, from which the values at each point follow.
type sweepPlan struct {
	// sweeping makes the loader read the first point of the sweep and stop before the setup.
	sweeping bool
	// sequential is Template.Sequential.
	sequential bool
	sweep      Sweep
	// designSeed is the scenario's seed, from which a random design draws its points.
	designSeed uint64
	factors    []*factor
	// sizes holds the number of values on each axis.
	sizes  []int
	points int
	names  pointNames
}

// applyVary writes the --vary flags into the sweep section.
func (b *binder) applyVary() {
	at := place{File: "--vary"}
	for _, flag := range b.options.Vary {
		path, text, ok := strings.Cut(flag, "=")
		if path = strings.TrimSpace(path); !ok || !isPath(path) {
			b.add(at, "", faultf("write params.radars=10,20,40 or params.radars=FROM:TO:STEP",
				"%s is not of the form path=values", quote(flag)))
			continue
		}
		if v := b.parseVary(at, path, strings.TrimSpace(text)); v != nil {
			if f := b.set(at, "sweep.vary."+path, v); f != nil {
				b.add(at, path, f)
			}
		}
	}
}

func (t *tree) parseVary(at place, path, text string) *node {
	if strings.HasPrefix(text, "{") || strings.HasPrefix(text, "[") {
		return t.parseSet(at, path, text)
	}
	parts := strings.SplitN(text, ":", 3)
	if number, _ := quantity.CutNumber(text); number == "" || len(parts) == 1 || strings.Contains(text, ",") {
		return t.parseSet(at, path, "["+text+"]")
	}
	n := &node{Kind: yamltree.Mapping, At: at}
	for i, key := range []string{"from", "to", "step"}[:len(parts)] {
		n.Entries = append(n.Entries, &entry{Key: key, At: at, Value: &node{Kind: yamltree.Scalar, At: at, Text: strings.TrimSpace(parts[i])}})
	}
	return n
}

// steps splits the path of an override. The keys of sweep.vary are paths themselves and stay in one
// piece.
func (b *binder) steps(path string) []string {
	if key, ok := strings.CutPrefix(path, baselineKey+"."); ok {
		return []string{"sweep", "baseline", key}
	}
	if key, ok := strings.CutPrefix(path, titlesKey+"."); ok {
		return titleSteps(key)
	}
	if key, ok := strings.CutPrefix(path, mappingsKey+"."); ok {
		return mappingSteps(key)
	}
	if key, ok := strings.CutPrefix(path, limitsKey+"."); ok {
		return limitSteps(key)
	}
	key, ok := strings.CutPrefix(path, "sweep.vary.")
	if !ok {
		return splitPath(path)
	}
	var rest []string
	inner := strings.Fields("from to step count scale distribution mode mean sd median sigma shape")
	i := strings.LastIndex(key, ".")
	if i > 0 && key[:i] != "params" && !b.isGroup(key[:i]) && slices.Contains(inner, key[i+1:]) {
		key, rest = key[:i], []string{key[i+1:]}
	}
	if vary := b.root.Present("sweep").Present("vary"); vary != nil {
		for _, e := range vary.Entries {
			if samePath(e.Key, key) {
				key = e.Key
			}
		}
	}
	return append([]string{"sweep", "vary", key}, rest...)
}

// readDesign reads the factors and arranges them on axes.
func (sr sweepReader) readDesign(section *node, points int) {
	before := sr.count
	switch table := section.Present("table"); {
	case table == nil || !sr.sweeping:
	case isPointList(table.Text):
		sr.readPointList(table)
	default:
		sr.readPointTable(table)
	}
	if vary := section.Present("vary"); vary != nil {
		if vary.Kind != yamltree.Mapping {
			sr.reject("sweep.vary", "write, for example, params.radars: [10, 20, 40]", "expected a mapping, not %v", vary.Kind)
		}
		for _, e := range vary.Entries {
			sr.readFactor(e)
		}
	}
	if sr.count != before {
		return
	}
	groups := sr.readLinked(section.Present("linked"))
	if sr.count != before {
		return
	}
	for i, f := range sr.factors {
		together := func(g *factor) bool { return f.tabled || (groups[f] != nil && groups[g] == groups[f]) }
		if k := slices.IndexFunc(sr.factors[:i], together); k >= 0 {
			f.axis = sr.factors[k].axis
		} else {
			f.axis, sr.sizes = len(sr.sizes), append(sr.sizes, f.size)
		}
	}
	sr.countPoints(points)
}

func (sr sweepReader) countPoints(given int) {
	sr.points = max(given, 1)
	switch name := sr.sweep.Design; {
	case name == gridDesign && given > 0:
		sr.reject("sweep.points", "remove it, or use design latin or sobol", "a grid has one point for each combination of values")
	case sr.sweep.combines():
		for _, size := range sr.sizes {
			if size > design.MaxPoints/sr.points {
				sr.reject("sweep.vary", "use fewer values, or design latin or sobol", "the grid has more than 100 million points")
				return
			}
			sr.points *= size
		}
	case given == 0 && name != fitDesign:
		sr.reject("sweep.design", "add, for example, points: 64", "design %s needs a number of points", name)
	case len(sr.sizes) == 0 && sr.sweeping:
		sr.add(sr.place("sweep.design"), "sweep.design",
			faultf("add vary, or use ", "design %s has nothing to vary", name).Advise(diagnosis.Flag("--vary")))
	case name == sobolDesign && len(sr.sizes) > design.MaxSobolAxes:
		sr.reject("sweep.design", "use design latin", "design sobol varies at most %d parameters, not %d", design.MaxSobolAxes, len(sr.sizes))
	case (name == saltelliDesign || name == fitDesign) && len(sr.sizes) > design.MaxSaltelliAxes:
		sr.reject("sweep.vary", "use design morris to find the important ones",
			"design %s varies at most %d parameters, not %d", name, design.MaxSaltelliAxes, len(sr.sizes))
	case name == fitDesign:
		sr.countFitPoints()
	case name == saltelliDesign:
		sr.countBlocks(given, len(sr.sizes)+2)
		if fewest := fewestBlocks(len(sr.sizes)); given < fewest && sr.sweeping {
			sr.warn(warning.DoubtfulDesign,
				sr.place("sweep.points"), "sweep.points", faultf(fmt.Sprintf("use at least %d", fewest),
					"with %d blocks, parameters vary together, so indices and their intervals can be very inaccurate", given))
		}
	case name == morrisDesign:
		sr.countBlocks(given, len(sr.sizes)+1)
		sr.warnOfUnorderedLists()
	}
}

// fewestBlocks returns how many blocks design saltelli needs. In a shorter Sobol sequence, two
// coordinates are always in the same half of their ranges, or always in opposite halves.
func fewestBlocks(axes int) int {
	i, _ := slices.BinarySearch([]int{0, 1, 2, 5, 11}, axes)
	return []int{0, 4, 16, 32, 64, 128}[i]
}

// warnOfUnorderedLists names the lists that the two steps of design morris do not represent. The
// steps give the slope of up to three numbers, and further sorted numbers lie between the levels.
func (sr sweepReader) warnOfUnorderedLists() {
	rising := func(a, b level) int { return cmp.Compare(a.Number, b.Number) }
	falling := func(a, b level) int { return rising(b, a) }
	for _, f := range sr.factors {
		sorted := f.Numeric && (slices.IsSortedFunc(f.list, rising) || slices.IsSortedFunc(f.list, falling))
		if ((len(f.list) > 3 && !sorted) || (len(f.list) == 3 && !f.Numeric)) && sr.sweeping {
			at := func(i float64) string { return quote(f.sample(i / 3).Plain()) }
			sr.warn(warning.DoubtfulDesign,
				f.at, f.key(), faultf("use design saltelli, or list numbers in order",
					"of these %d values, design morris compares only %s with %s, and %s with %s", f.size, at(0), at(2), at(1), at(3)))
		}
	}
}

func (sr sweepReader) countBlocks(blocks, size int) {
	if blocks < 2 || blocks > maxAnalysed/size {
		sr.reject("sweep.points", fmt.Sprintf("expected 2 to %d, since each requires %d points", maxAnalysed/size, size),
			"%d is out of range", blocks)
		return
	}
	sr.points = blocks * size
}

// isLinked reports whether path is in a group of sweep.linked. A linked list may repeat a value.
func (sr sweepReader) isLinked(path string) bool {
	linked := sr.root.Present("sweep").Present("linked")
	return linked != nil && slices.ContainsFunc(linked.Items, func(group *node) bool {
		return slices.ContainsFunc(group.Items, func(n *node) bool { return samePath(n.Text, path) })
	})
}

// readLinked reads sweep.linked, and maps each linked factor to the first factor of its group.
func (sr sweepReader) readLinked(n *node) map[*factor]*factor {
	if n == nil {
		return nil
	}
	if n.Kind != yamltree.List || slices.ContainsFunc(n.Items, func(group *node) bool { return len(group.Items) < 2 }) {
		sr.reject("sweep.linked", "write, for example, [[params.a, params.b]]", "expected a list of groups of two or more paths")
		return nil
	}
	groups := map[*factor]*factor{}
	for _, group := range n.Items {
		if problem := sr.link(group, groups); problem != nil {
			sr.add(group.At, "sweep.linked", problem)
		}
	}
	return groups
}

// varied returns the factor that has a path. written is the path for a message.
func (plan *sweepPlan) varied(path, written string) (*factor, *fault) {
	var paths []string
	for _, f := range plan.factors {
		paths = append(paths, f.Path)
		if samePath(f.Path, path) {
			return f, nil
		}
	}
	return nil, faultf(choiceHelp(path, "varied paths", paths), "%s is not varied", quote(written))
}

func (sr sweepReader) link(group *node, groups map[*factor]*factor) *fault {
	var members []*factor
	for _, item := range group.Items {
		f, problem := sr.varied(item.Text, item.Summary())
		if problem != nil {
			return problem
		}
		members = append(members, f)
		switch first := members[0]; {
		case f.tabled:
			return faultf("put the linked values into the table", "%s is a column of sweep.table", f.Path)
		case groups[f] != nil:
			return faultf("list each path only once", "%s is linked twice", f.Path)
		case (f.size == 0) != (first.size == 0):
			return faultf("add a count to the range", "only one of %s and %s is a continuous range", first.Path, f.Path)
		case f.size != first.size:
			return faultf("linked lists must have the same length", "%s has %d values, but %s has %d", first.Path, first.size, f.Path, f.size)
		}
		groups[f] = members[0]
	}
	return repeatedCombination(members)
}

// repeatedCombination reports two positions at which all linked lists agree.
func repeatedCombination(members []*factor) *fault {
	seen := map[string]bool{}
	for k := range members[0].size {
		var texts []string
		for _, f := range members {
			if f.valueRange != nil {
				return nil
			}
			texts = append(texts, f.list[k].Text)
		}
		key := strings.Join(texts, ", ")
		if seen[key] {
			return faultf("keep one", "the combination %s is given twice", quote(key))
		}
		seen[key] = true
	}
	return nil
}

// levels returns the value of every factor at point i.
func (plan *sweepPlan) levels(i int) []level {
	levels := make([]level, len(plan.factors))
	for k, f := range plan.factors {
		switch plan.sweep.Design {
		case latinDesign:
			levels[k] = f.sample(design.Latin(plan.designSeed, plan.points, i, f.axis))
		case saltelliDesign:
			levels[k] = f.sample(design.Saltelli(plan.designSeed, len(plan.sizes), i, f.axis))
		case morrisDesign:
			levels[k] = f.sampleTypical(design.Morris(plan.designSeed, len(plan.sizes), i, f.axis))
		case sobolDesign, fitDesign:
			levels[k] = f.sample(design.Sobol(plan.designSeed, i, f.axis))
		default:
			levels[k] = f.level(design.Grid(plan.sizes, i)[f.axis])
		}
	}
	return levels
}
