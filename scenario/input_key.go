package scenario

import (
	"bufio"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/scenario/internal/yamltree"
	"github.com/simnode/simnode/sim"
)

// This file handles the key inputs, which names a table of inputs: in a run, in a sweep, and in
// as-run.yaml.

const inputsKey = "inputs"

// SetInputs returns the entry of Options.Set that replaces a scenario's table of inputs.
func SetInputs(file string) string { return inputsKey + "=" + strconv.Quote(file) }

// overriddenInputs returns the table of inputs that overrides name, or "".
func overriddenInputs(set []string) (name string) {
	for _, s := range set {
		if path, value, _ := strings.Cut(s, "="); strings.TrimSpace(path) == inputsKey {
			if n := parseYAML(setFlag, []byte(value), new(problemList)); n != nil {
				name = n.Text
			}
		}
	}
	return name
}

// inputsName returns the name of the table of inputs, or "" if there is none.
func (l *loader) inputsName() string {
	if n := l.inputsNode(); n != nil {
		return n.Text
	}
	return ""
}

// inputsNode returns the value of the key, or nil. A model's own section of that name comes first.
func (l *loader) inputsNode() *node {
	if r := l.reader(); r != nil && slices.Contains(r.Sections(), inputsKey) {
		return nil
	}
	return l.root.Present(inputsKey)
}

// checkInputsKey reports a table of inputs that cannot be opened. Its rows are read after the
// setup, which declares what they may hold.
func (l *loader) checkInputsKey() {
	switch n := l.inputsNode(); {
	case n == nil:
	case n.Kind != yamltree.Scalar:
		l.add(n.At, inputsKey, faultf("put the inputs into a CSV file with the columns time, entity, input and their fields",
			"expected a file name, not %v", n.Kind))
	case n.Text != "":
		l.openable(inputsKey, n, maxTable, tooLargeTable())
	}
}

// readInputs gives a program the journal of the scenario's table, if there is one. It returns the
// features of that table.
func (l *loader) readInputs(p *sim.Program) (features []string) {
	name := l.inputsName()
	if name == "" {
		return nil
	}
	if l.lastTable != nil {
		if last := l.lastTable.Load(); last.suits(p) {
			p.Journal = last.journal
			l.warnings = append(l.warnings, last.warnings...)
			return last.features
		}
	}
	mapping := l.mappings.use(inputsKey, name)
	request := inputsRequest{name, mapping.text(), l.calendar, p.End}
	table := l.sharedInputs.find(request, p)
	if table != nil {
		p.Journal = table.journal
		l.calendar = table.calendar
		l.warnings = append(l.warnings, table.warnings...)
	} else {
		before := len(l.warnings)
		features, ok := l.parseInputs(p, name, mapping)
		if !ok || (l.lastTable == nil && l.sharedInputs == nil) {
			return features
		}
		table = newReadTable(p, l.warnings[before:], l.calendar)
		table.features = features
		l.sharedInputs.keep(request, table)
	}
	if l.lastTable != nil {
		l.lastTable.Store(table)
	}
	return table.features
}

// parseInputs is readInputs from the file. ok is set if the table has no problem.
func (l *loader) parseInputs(p *sim.Program, name string, mapping tableMapping) (features []string, ok bool) {
	file, f := openChosen(l.files, name)
	if f != nil {
		l.add(l.place(inputsKey), inputsKey, f)
		return nil, false
	}
	defer file.Close()
	table := bufio.NewReader(file)
	gone := sim.ForgottenInputs{Before: rolledBefore(table)}
	r := newTableReader(nil, inputsKey, shownName(l.files, name), table, &l.problemList)
	r.calendar = &l.calendar
	r.isSpared = l.isSpared()
	r.mapping = mapping
	p.Journal = sim.NewJournal(readInputTable(r, p))
	p.Journal.Forget(gone)
	return r.features(), r.log.count == 0
}

// journal hashes the inputs of a run. It adds nothing if there are none.
func (h *hasher) journal(j *sim.Journal) {
	for _, in := range j.All() {
		h.text(in.Name)
		h.number(uint64(in.Time))
		h.number(uint64(in.Entity))
		h.text(in.Participant)
		h.number(in.Sequence)
		for _, v := range in.Values {
			h.number(math.Float64bits(v.Number + 0))
			h.number(uint64(v.Whole))
			h.text(v.Text)
		}
	}
}

// hashInputsFile hashes the table of a sweep as a file, since its rows may mean something else at
// each point.
func (l *loader) hashInputsFile(h *hasher) {
	if name := l.inputsName(); name != "" {
		data, _ := readFile(l.files, name, maxTable) // checkInputs reports the fault
		h.text(inputsKey)
		h.text(string(data) + name[len(fileOf(l.files, name)):])
		h.node(l.root.Present("start"))
		l.hashMappings(h)
	}
}

// checkInputs reads each table of inputs of a sweep at the first point that has it, and adds the
// warnings to those of point 0. A setup that fails is left for the runs to report.
func (t *Template) checkInputs() error {
	first := t.first
	if first.inputsNode() == nil {
		return nil
	}
	points := [][]level{first.levels(0)}
	for _, f := range first.factors {
		for k := 1; f.Path == inputsKey && k < min(f.size, maxReviewed); k++ {
			points = append(points, first.levelsWith(f, k))
		}
	}
	for _, levels := range points {
		v, err := t.variant(levels)
		if err != nil {
			continue
		}
		l := v.loader
		l.params = l.copyParams()
		if p, err := l.newMigratedProgram(t.Seed, false); err == nil && l.count == 0 {
			l.warnings = nil
			if l.readInputs(p); l.count > 0 {
				return l.err()
			}
			first.warnings = append(first.warnings, l.warnings...)
		}
	}
	return nil
}

// Table returns the content of the scenario's table of inputs, or nil if it has none.
func (a *AsRun) Table() []byte {
	l, err := a.overridden()
	if err != nil {
		return nil
	}
	return a.files[l.inputsName()]
}

// WithTable returns the scenario with another table of inputs. If data is nil, the table is not
// copied, and is read from the file of that name beside as-run.yaml.
func (a *AsRun) WithTable(name string, data []byte) *AsRun {
	b := *a
	// The earlier table stays among the copies, since a parameter may name that file too.
	for b.files = maps.Clone(a.files); b.files[name] != nil; {
		name = "./" + name
	}
	if data != nil {
		b.files[name] = data
	}
	b.options.Set = slices.Concat(a.options.Set, a.withoutInputsMapping(), []string{SetInputs(name)})
	return &b
}
