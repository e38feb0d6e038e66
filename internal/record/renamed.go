package record

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/sim"
)

// aliases holds the present name of each of an edition's declarations, or "" for one that is
// dropped. States store them, so that a rename applies once, and a name can be used again.
type aliases struct {
	series, kinds, events []string
	// columns is indexed by series.
	columns [][]string
}

// ownNames returns the aliases of an edition to which no edit has applied.
func (d *description) ownNames() aliases {
	a := aliases{series: seriesNames(d.series), kinds: slices.Clone(d.kinds), events: slices.Clone(d.events)}
	for _, s := range d.series {
		a.columns = append(a.columns, s.columnNames())
	}
	return a
}

func (a *aliases) lists() [][]string {
	return append([][]string{a.series, a.kinds, a.events}, a.columns...)
}

func (e *edition) isRenamed() bool {
	own := e.ownNames()
	return !slices.EqualFunc(e.now.lists(), own.lists(), slices.Equal)
}

func (s *series) declaredName() declared.Name {
	if s.info.Kind == sim.TableSeries {
		return declared.Name{Sort: "table", Name: s.info.Name}
	}
	return declared.Name{Sort: "series", Name: s.info.Name}
}

// follow applies the edits of a program that the edition has yet to follow. Whether a kind or an
// event may go depends on the entities, which are not the recorder's concern.
func (e *edition) follow(edits declared.Edits, p *sim.Program) {
	next := func(n declared.Name) string {
		if n = edits.Renamed(n); edits.IsDropped(n) {
			return ""
		}
		return n.Name
	}
	for i, s := range e.series {
		name := s.declaredName()
		name.Name = e.now.series[i]
		name.Name = next(name)
		e.now.series[i] = name.Name
		for j, column := range e.now.columns[i] {
			e.now.columns[i][j] = next(declared.Name{Sort: "column", Name: column, Owner: name.String()})
		}
	}
	followAll := func(sort string, names, present []string) {
		for i, name := range names {
			if names[i] = next(declared.Name{Sort: sort, Name: name}); !slices.Contains(present, names[i]) {
				names[i] = ""
			}
		}
	}
	followAll("kind", e.now.kinds, kindNames(p))
	followAll("event", e.now.events, eventNames(p))
}

// encodeRenames returns the section tagRenames, or nil if the model has never needed it.
func (r *Recorder) encodeRenames() []byte {
	marks := declared.Edits{Renames: r.prog.Declared().Edits.Renames}.Marks()
	if len(marks) == 0 && !slices.ContainsFunc(r.editions, (*edition).isRenamed) {
		return nil
	}
	b := binary.AppendUvarint(appendStrings(nil, marks), uint64(len(r.editions)))
	for _, e := range r.editions {
		for _, names := range e.now.lists() {
			b = appendStrings(b, names)
		}
	}
	return b
}

// readRenames reads the section tagRenames, which may be nil, and returns its marks.
func readRenames(r *reader, editions []*edition) (marks []string) {
	if r == nil {
		return nil
	}
	marks = r.strings()
	if r.Uvarint() != uint64(len(editions)) {
		r.Fail(errInvalid)
	}
	for _, e := range editions {
		for _, names := range e.now.lists() {
			if stored := r.strings(); copy(names, stored) != max(len(names), len(stored)) {
				r.Fail(errInvalid)
			}
		}
	}
	return marks
}

// underPresentNames returns the data of readNamed by the present names of the edition's series.
func (e *edition) underPresentNames(stored map[string][]byte) map[string][]byte {
	if e == nil {
		return stored
	}
	present := map[string][]byte{}
	for i, s := range e.series {
		if data, ok := stored[s.info.Name]; ok && e.now.series[i] != "" {
			present[e.now.series[i]] = data
		}
	}
	return present
}

// missing returns the error for a series, a table or a column that the author has not dropped.
func missing(name declared.Name, what, was string) error {
	const remedy = `if it has a new name, call b.Renamed(%q, "NAME"), and otherwise b.Dropped(%q)`
	return &ChangeError{What: what, Saved: was, Asked: "missing",
		Remedy: fmt.Sprintf(remedy, name, name) + orNewRun}
}

// numberPast returns the present number of each name of an edition. It adds the names that are gone
// to those of the present, so that recorded events keep them.
func numberPast(stored, aliases []string, present *[]string, declarations int) []int {
	numbers := matchNames(aliases, (*present)[:declarations])
	for i, number := range numbers {
		if number == undeclared {
			numbers[i] = len(*present)
			*present = append(*present, stored[i])
		}
	}
	return numbers
}
