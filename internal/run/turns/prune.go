package turns

import "slices"

// Pruning says what goes when the work of other programs is removed from a store. The work that
// counts in the newest turn stays.
type Pruning struct {
	// Kept is the program of the newest turn, with the size of all that stays. It is nil if the store
	// has no turn, and then nothing goes.
	Kept *Program `json:"kept"`
	// Removed lists the programs whose work goes, the newest first.
	Removed []Program `json:"removed"`

	// Work lists the work that goes.
	Work []Work `json:"-"`
	// Builds lists the builds whose turns go.
	Builds []string `json:"-"`
}

// Prune decides what goes from a store.
func Prune(s Store) Pruning {
	p := Pruning{Removed: []Program{}}
	newest, ok := Newest(s.Turns)
	if !ok {
		return p
	}
	p.Kept = &Program{Build: newest.name(), Started: newest.Started}
	// Ranks of different builds may be at work on their joint run.
	kept := newest.withJointWork(s.Work)
	for _, w := range s.Work {
		if kept.Counted(w) > 0 {
			p.Kept.Bytes += w.Bytes
		} else {
			p.Work = append(p.Work, w)
		}
	}
	_, others := s.programs(nil)
	left := slices.Clone(p.Work)
	for _, t := range others {
		removed := Program{Build: t.name(), Started: t.Started}
		before := len(left)
		left = slices.DeleteFunc(left, func(w Work) bool {
			if t.isAuthorOf(w) {
				removed.Bytes += w.Bytes
			}
			return t.isAuthorOf(w)
		})
		if len(left) < before {
			p.Removed = append(p.Removed, removed)
		}
	}
	for _, t := range s.Turns {
		p.Builds = union(p.Builds, without(t.Program, kept.Builds))
	}
	return p
}
