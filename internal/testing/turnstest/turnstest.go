// Package turnstest is the table of outcomes in docs/reference/changed-programs.md as a program. The
// tests of sweeps, parts and ranks compare their random sequences of starts with it. It shares no
// code with package turns.
package turnstest

import (
	"math/rand/v2"
	"slices"
)

// The rows of the table, by their first two cells.
const (
	Anew          = "A | B"
	AdoptsNewest  = "A | B `--resume`"
	ContinuesOwn  = "A; some of B | B `--resume`"
	AdoptsNamed   = "A; some of B | B `--resume=A`"
	AdoptsChain   = "A; B | C `--resume`"
	KeepsAdoption = "B has adopted A | B `--resume`, or a later part or rank"
	EndsAdoption  = "B has adopted A | B"
	MergesOwn     = "A's parts; B has redone some | B `sweep merge`"
	MergesOther   = "A's parts | B `sweep merge`"
	MergesBoth    = "A and B did different parts | `sweep merge`"
)

// Newest is the request of a bare --resume. Any other request is "" or a program.
const Newest = "true"

// Work is a run of a sweep, or a checkpoint of ranks. It does not change once it is stored.
type Work struct {
	Name    string
	Authors []string
	Failed  bool
	// CopyOf is the program that has computed a run which the author has only copied, or "".
	CopyOf string
}

// Origin returns the program that has computed the work, or begun it.
func (w Work) Origin() string {
	if w.CopyOf != "" {
		return w.CopyOf
	}
	return w.Authors[0]
}

// Outcome is what a command does with a store.
type Outcome struct {
	// Row is the row of the table, or "" if no other program has work.
	Row string
	// IsRefused is set if the request names a program without work.
	IsRefused bool
	// Adopts is the program whose work a start adopts, or "".
	Adopts string
	// Usable is the work that the command may use, that of the preferred program first.
	Usable []Work
	// Named lists the other programs whose work a start leaves aside, the newest first.
	Named []string
}

// reach says which work a program may use: work that has no authors but those in programs, and that
// the program has helped to compute or has adopted by a name in names.
type reach struct {
	// programs begins with the program itself.
	programs []string
	names    []string
}

// Store is what programs have stored. The zero value is empty.
type Store struct {
	work []Work
	// newestFirst lists the programs by their last starts.
	newestFirst []string
	reaches     map[string]reach
	parts       map[sweepOf][]int
}

// sweepOf is one design of a sweep, as one program has worked on it.
type sweepOf struct{ design, program string }

// Draw returns a program and a request for the next start. It often keeps the last program.
func (s *Store) Draw(random *rand.Rand, programs []string) (program, request string) {
	program = programs[random.IntN(len(programs))]
	if len(s.newestFirst) > 0 && random.IntN(3) == 0 {
		program = s.newestFirst[0]
	}
	return program, []string{"", "", Newest, Newest, programs[random.IntN(len(programs))]}[random.IntN(5)]
}

// Add stores work.
func (s *Store) Add(w Work) { s.work = append(s.work, w) }

// Remove removes the work with a name, if there is any.
func (s *Store) Remove(name string) {
	s.work = slices.DeleteFunc(s.work, func(w Work) bool { return w.Name == name })
}

// AddPart notes that a program has started a part of a design.
func (s *Store) AddPart(design, program string, index int) {
	if s.parts == nil {
		s.parts = map[sweepOf][]int{}
	}
	key := sweepOf{design, program}
	s.parts[key] = append(s.parts[key], index)
}

func (s *Store) usedBy(r reach) (used []Work) {
	for _, w := range s.work {
		isForeign := slices.ContainsFunc(w.Authors, func(a string) bool { return !slices.Contains(r.programs, a) })
		if !isForeign && (slices.Contains(w.Authors, r.programs[0]) || slices.Contains(r.names, w.Name)) {
			used = append(used, w)
		}
	}
	return used
}

// offerOf returns what another program gets if it adopts the work of a program.
func (s *Store) offerOf(program string) reach {
	r, hasStarted := s.reaches[program]
	if hasStarted && len(s.usedBy(r)) > 0 {
		return r
	}
	r = reach{programs: slices.Concat([]string{program}, r.programs), names: r.names}
	for _, w := range s.work {
		if slices.Contains(w.Authors, program) {
			r.programs = append(r.programs, w.Authors...)
		}
	}
	return r
}

func (s *Store) extend(r, offer reach) reach {
	r.programs = slices.Concat(r.programs, offer.programs)
	r.names = slices.Clone(r.names)
	for _, w := range s.usedBy(offer) {
		r.names = append(r.names, w.Name)
	}
	return r
}

func (s *Store) othersThan(program string) []string {
	return slices.DeleteFunc(slices.Clone(s.newestFirst), func(other string) bool {
		return other == program || len(s.usedBy(s.offerOf(other))) == 0
	})
}

// Start starts a program, unless its request is refused.
func (s *Store) Start(program, request string) (o Outcome) {
	now := reach{programs: []string{program}}
	before, hasStarted := s.reaches[program]
	if !hasStarted {
		before = now
	}
	hasAdopted := slices.ContainsFunc(before.programs, func(p string) bool { return p != program })
	others := s.othersThan(program)
	switch {
	case request == "" && hasAdopted:
		o.Row = EndsAdoption
	case request == "":
		o.Row = Anew
	case request == program, request == Newest && len(s.usedBy(before)) > 0:
		now = before
		o.Row = ContinuesOwn
		if hasAdopted {
			o.Row = KeepsAdoption
		}
	case request != Newest && !slices.Contains(others, request):
		return Outcome{IsRefused: true}
	case request != Newest:
		o = Outcome{Row: AdoptsNamed, Adopts: request}
	case len(others) == 1:
		o = Outcome{Row: AdoptsNewest, Adopts: others[0]}
	case len(others) > 1:
		o = Outcome{Row: AdoptsChain, Adopts: others[0]}
	}
	if len(others) == 0 {
		o.Row = ""
	}
	if o.Adopts != "" {
		now = s.extend(now, s.offerOf(o.Adopts))
	}
	o.Usable = s.usable(now, []string{program})
	o.Named = s.leftAside(now, others)
	s.record(now)
	return o
}

func (s *Store) record(r reach) {
	if s.reaches == nil {
		s.reaches = map[string]reach{}
	}
	program := r.programs[0]
	s.reaches[program] = r
	s.newestFirst = slices.DeleteFunc(s.newestFirst, func(other string) bool { return other == program })
	s.newestFirst = slices.Insert(s.newestFirst, 0, program)
}

// usable returns the work within a reach. It includes a failed run only if its author is in
// withFailures.
func (s *Store) usable(r reach, withFailures []string) []Work {
	used := slices.DeleteFunc(s.usedBy(r), func(w Work) bool {
		isLeftOut := w.Failed && !slices.Contains(withFailures, w.Origin())
		return isLeftOut || !slices.Contains(r.programs, w.Origin())
	})
	place := func(w Work) int {
		switch {
		case w.Failed && w.Origin() != r.programs[0]:
			return 2 * len(r.programs)
		case w.Failed:
			return 1
		}
		return 2 * slices.Index(r.programs, w.Origin())
	}
	slices.SortStableFunc(used, func(a, b Work) int { return place(a) - place(b) })
	return used
}

func (s *Store) leftAside(r reach, others []string) (named []string) {
	used := s.usedBy(r)
	for _, other := range others {
		isLeft := func(w Work) bool {
			return slices.Contains(w.Authors, other) && !slices.ContainsFunc(used, func(u Work) bool { return u.Name == w.Name })
		}
		if slices.ContainsFunc(s.usedBy(s.offerOf(other)), isLeft) {
			named = append(named, other)
		}
	}
	return named
}

// Merge returns the outcome of a merge of a design by a program, and leaves the store as it is. The
// store must hold only parts.
func (s *Store) Merge(design, program string) (o Outcome) {
	all := reach{programs: []string{program}}
	var merged []string
	var taken []int
	for _, p := range slices.Concat([]string{program}, s.othersThan(program)) {
		parts := s.parts[sweepOf{design, p}]
		isReplaced := slices.ContainsFunc(parts, func(part int) bool { return slices.Contains(taken, part) })
		if len(parts) == 0 || isReplaced {
			continue
		}
		merged = append(merged, p)
		all = s.extend(all, s.reaches[p])
		for _, adopted := range s.reaches[p].programs {
			taken = append(taken, s.parts[sweepOf{design, adopted}]...)
		}
	}
	switch {
	case len(merged) > 1:
		o.Row = MergesBoth
	case slices.Contains(merged, program):
		o.Row = MergesOwn
	default:
		o.Row = MergesOther
	}
	o.Usable = s.usable(all, append(merged, program))
	return o
}
