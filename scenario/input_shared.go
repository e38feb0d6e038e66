package scenario

import (
	"maps"
	"reflect"
	"slices"
	"sync"

	"github.com/simnode/simnode/sim"
)

// This file lets the replications of a point, and the points of a sweep, share a table of inputs
// that one of them has read.

// readTable is a table of inputs with what its reading depended on. It is never changed.
type readTable struct {
	inputs []*sim.InputInfo
	names  map[string]sim.EntityID
	kinds  []uint16
	// takes holds for each input and each kind whether the kind accepts the input.
	takes   []bool
	journal *sim.Journal
	// warnings are those that the reading has given.
	warnings []placedWarning
	// calendar has the start that the table's dates imply, if the scenario had none.
	calendar calendar
	// features is tableReader.features.
	features []string
}

func newReadTable(p *sim.Program, warnings []placedWarning, c calendar) *readTable {
	return &readTable{
		inputs: tableInputsOf(p).all, names: p.Names, kinds: slices.Clone(p.EntityKind), takes: takersOf(p),
		journal: p.Journal, warnings: slices.Clone(warnings), calendar: c,
	}
}

func takersOf(p *sim.Program) (takes []bool) {
	for _, info := range p.Inputs {
		for kind := range p.Kinds {
			takes = append(takes, p.Takes(uint16(kind), info))
		}
	}
	return takes
}

// suits reports whether the table's rows have the same meaning in the program p as in the program
// for which they were read. t may be nil.
func (t *readTable) suits(p *sim.Program) bool {
	same := func(a, b *sim.InputInfo) bool { return a.Name == b.Name && reflect.DeepEqual(a.Fields, b.Fields) }
	return t != nil && slices.Equal(t.kinds, p.EntityKind) && maps.Equal(t.names, p.Names) &&
		slices.EqualFunc(t.inputs, tableInputsOf(p).all, same) && slices.Equal(t.takes, takersOf(p))
}

// passesChecks reports whether a program that t suits accepts all rows. A model's own checks may
// depend on the parameters of the point.
func (t *readTable) passesChecks(p *sim.Program) bool {
	known := tableInputsOf(p)
	inputs, _ := t.journal.Final()
	for _, in := range inputs {
		if info, err := known.find(p, in.Name); err != nil || info.Check(in.Values) != nil {
			return false
		}
	}
	return true
}

// inputsRequest is what the reading of a table of inputs depends on, apart from what suits compares.
type inputsRequest struct {
	name     string
	mapping  string
	calendar calendar
	end      sim.Time
}

// maxSharedInputs bounds the tables of inputs that a sweep keeps in memory for further points.
const maxSharedInputs = 4

// sharedInputs holds the tables of inputs that the points of a sweep have read last. It is safe for
// concurrent use, and a nil one keeps nothing.
type sharedInputs struct {
	mu     sync.Mutex
	tables map[inputsRequest]*readTable
}

// find returns a table that p can use as it is, or nil.
func (s *sharedInputs) find(r inputsRequest, p *sim.Program) *readTable {
	if s == nil {
		return nil
	}
	s.mu.Lock()
	t := s.tables[r]
	s.mu.Unlock()
	if !t.suits(p) || !t.passesChecks(p) {
		return nil
	}
	return t
}

func (s *sharedInputs) keep(r inputsRequest, t *readTable) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.tables == nil || (s.tables[r] == nil && len(s.tables) == maxSharedInputs) {
		s.tables = map[inputsRequest]*readTable{}
	}
	s.tables[r] = t
}
