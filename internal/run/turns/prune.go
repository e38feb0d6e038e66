package turns

import "slices"

// Pruning describes the removal of other programs' work from a store.
type Pruning struct {
	// Kept lists the work that stays. The first entry is of the program that has started last, even
	// if it has no work. Kept is empty if the store has no turn, and then nothing is removed.
	Kept []Program `json:"kept"`
	// Removed describes the work to remove, by program, the newest program first.
	Removed []Program `json:"removed"`

	// Work lists the work to remove.
	Work []Work `json:"-"`
	// Builds lists the builds whose turns are to be removed.
	Builds []string `json:"-"`
}

// Prune decides what to remove from a store. The work that counts in the newest turn stays, and so
// does the work behind the store's results.
func Prune(s Store) Pruning {
	p := Pruning{Kept: []Program{}, Removed: []Program{}}
	newest, ok := Newest(s.Turns)
	if !ok {
		return p
	}
	// Ranks of different builds may be at work on their joint run.
	newest = newest.withJointWork(s.Work)
	var kept []Work
	for _, w := range s.Work {
		if newest.Counted(w) > 0 || s.Results.Counted(w) > 0 {
			kept = append(kept, w)
		} else {
			p.Work = append(p.Work, w)
		}
	}
	p.Kept = append(p.Kept, s.byAuthors(kept)...)
	if len(p.Kept) == 0 || p.Kept[0].Build != newest.name() {
		p.Kept = slices.Insert(p.Kept, 0, Program{Build: newest.name(), Started: newest.Started})
	}
	p.Removed = append(p.Removed, s.byAuthors(p.Work)...)
	needed := union(newest.Builds, s.Results.Builds)
	for _, t := range s.Turns {
		p.Builds = union(p.Builds, without(t.Program, needed))
	}
	return p
}

// byAuthors adds up the sizes of work, with one entry for each sequence of authors: the program
// that has computed the work last, and the programs that it has continued. The newest program comes
// first.
func (s Store) byAuthors(work []Work) (sums []Program) {
	_, programs := s.programs(nil)
	programOf := func(build string) Turn {
		if i := slices.IndexFunc(programs, func(t Turn) bool { return t.IsOf([]string{build}) }); i >= 0 {
			return programs[i]
		}
		return Alone([]string{build})
	}
	for _, w := range work {
		var names []string
		for _, build := range slices.Backward(w.Authors) {
			names = union(names, []string{programOf(build).name()})
		}
		i := slices.IndexFunc(sums, func(p Program) bool {
			return p.Build == names[0] && slices.Equal(p.Continues, names[1:])
		})
		if i < 0 {
			i = len(sums)
			last := programOf(w.Authors[len(w.Authors)-1])
			sums = append(sums, Program{Build: names[0], Continues: names[1:], Started: last.Started})
		}
		sums[i].Bytes += w.Bytes
	}
	slices.SortStableFunc(sums, func(a, b Program) int { return b.Started.Compare(a.Started) })
	return sums
}
