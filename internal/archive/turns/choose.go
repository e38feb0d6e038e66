package turns

import (
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/version"
)

// Store is what the store of a sweep or of ranks holds.
type Store struct {
	Turns []Turn `json:"turns"`
	Work  []Work `json:"work"`
}

// Request is what a start asks of a store.
type Request struct {
	// Program lists the builds of the program that starts.
	Program []string
	// Resume is set by --resume, and Build by --resume=BUILD. A Build implies Resume.
	Resume bool
	Build  string
	Now    time.Time
}

// OfThisProgram returns the request with which the running program starts now.
func OfThisProgram(resume bool, build string) Request {
	return Request{Program: version.Builds(), Resume: resume, Build: build, Now: time.Now().UTC()}
}

// Choice says which work a start uses, and which work it leaves aside.
type Choice struct {
	// Turn is the turn to store.
	Turn Turn
	// Adopts names the program whose work this start adopts, or is empty.
	Adopts string
	// Aside lists the other programs that have work which does not count, the newest first.
	Aside []Program
}

// Choose decides which work of a store counts for a start. The error is an *UnknownBuildError.
func Choose(s Store, r Request) (Choice, error) {
	own, others := s.programs(r.Program)
	c := Choice{Turn: Alone(r.Program)}
	continued := c.Turn.adopting(own, s.Work)
	adopted := -1
	switch {
	case r.Build != "" && !slices.Contains(r.Program, r.Build):
		adopted = slices.IndexFunc(others, func(t Turn) bool { return t.isNamed(r.Build) })
		if adopted < 0 {
			return Choice{}, &UnknownBuildError{Build: r.Build, Programs: programsLeftAside(c.Turn, others, s.Work)}
		}
	case r.Build != "", r.Resume && continued.hasWork(s.Work):
		c.Turn = continued
	case r.Resume && len(others) > 0:
		adopted = 0
	}
	if adopted >= 0 {
		c.Turn = c.Turn.adopting(others[adopted], s.Work)
		c.Adopts = others[adopted].name()
	}
	c.Turn.Started = s.startAt(r.Now)
	c.Aside = programsLeftAside(c.Turn, others, s.Work)
	return c, nil
}

// startAt returns a time after all stored turns, although the clocks of machines may differ.
func (s Store) startAt(now time.Time) time.Time {
	if newest, ok := Newest(s.Turns); ok && !now.After(newest.Started) {
		return newest.Started.Add(time.Microsecond)
	}
	return now
}

// programs returns the turn of a program, which is Alone if the store has none. It also returns one
// turn for each other program that has work, the newest first.
func (s Store) programs(program []string) (own Turn, others []Turn) {
	all := newestFirst(s.Turns)
	own = Alone(program)
	if i := slices.IndexFunc(all, func(t Turn) bool { return t.IsOf(program) }); i >= 0 {
		own = all[i]
	}
	// Releases up to 1.1 store no turns, and continue whatever work they find. So all authors
	// without a turn count as one program.
	var released []string
	for _, w := range s.Work {
		released = union(released, w.Authors)
	}
	slices.Sort(released)
	known := slices.Clone(program)
	for _, t := range all {
		released = without(released, t.Program)
	}
	for _, t := range append(all, Alone(without(released, program))) {
		// Each build of a program stores a turn under its own name, and only the newest of those
		// turns counts.
		if containsAll(known, t.Program) {
			continue
		}
		known = union(known, t.Program)
		if t = t.withJointWork(s.Work); t.hasWork(s.Work) {
			others = append(others, t)
		}
	}
	return own, others
}

// withJointWork returns t unchanged if any work counts in t. Otherwise it adds the builds with
// which t's program has computed work jointly, as ranks of different builds do. Without them, that
// joint work would count in no turn.
func (t Turn) withJointWork(work []Work) Turn {
	if t.hasWork(work) {
		return t
	}
	for _, w := range work {
		if t.isAuthorOf(w) {
			t.Builds = union(t.Builds, w.Authors)
		}
	}
	return t
}

// programsLeftAside describes each other program that has computed work which does not count in the
// chosen turn, but would count after --resume=BUILD.
func programsLeftAside(chosen Turn, others []Turn, work []Work) (programs []Program) {
	for _, other := range others {
		p := Program{Build: other.name(), Started: other.Started}
		hasMore := false
		for _, w := range work {
			switch {
			case !other.isAuthorOf(w), chosen.Counts(w):
			case other.Counts(w):
				hasMore = true
				p.Bytes += w.Bytes
			case chosen.isAuthorOf(w) && containsAll(union(chosen.Program, other.Builds), w.Authors):
				p.continuedBytes += w.Bytes
			}
		}
		if hasMore {
			programs = append(programs, p)
		}
	}
	return programs
}
