package record

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/simnode/simnode/sim"
)

// This file reads what is special about the states of versions 1 to 48. Their sections have neither
// tags nor lengths, and the version says which are present. They have no description of the model,
// but a line of text before each series.

// untaggedSections returns the sections of such a state. They share one reader, so they must be
// read in the order of their tags.
func untaggedSections(version byte, r *reader) *sections {
	all := &sections{tagFiles: r, tagRun: r, tagSeries: r, tagTracks: r}
	switch (version - 1) % 3 {
	case 0:
		all[tagDelta] = r
	case 2:
		all[tagInputs] = r
	}
	present := (version - 1) / 3
	for bit, t := range []tag{tagPlaces, tagForgotten, tagWarmUp, tagPlaceValues} {
		if present&(1<<bit) != 0 {
			all[t] = r
		}
	}
	return all
}

const untaggedRemedy = "the checkpoint does not describe its model, so the series and their " +
	"labels must stay as they were: undo the change, or start a new run"

// readSeriesInOrder reads series that must be the present ones, in the same order.
func (s *saved) readSeriesInOrder(r *reader, present []*series) error {
	n := r.count()
	if r.Err() != nil {
		return damagedState("it is truncated or contains invalid data")
	}
	if n != len(present) {
		return &ChangeError{What: "number of series", Saved: fmt.Sprint(n),
			Asked: fmt.Sprint(len(present)), Remedy: untaggedRemedy}
	}
	for _, declared := range present {
		if err := readDeclaration(r, declared); err != nil {
			return err
		}
		next, err := s.readSeries(r, declared)
		if err != nil {
			return err
		}
		s.series = append(s.series, next)
	}
	return nil
}

// withNames ends the declaration of a table whose files have columns of names.
const withNames = ", with names"

// readDeclaration reads the line before a series, and refuses a series that differs from it.
func readDeclaration(r *reader, declared *series) error {
	was := r.string()
	if !strings.HasSuffix(was, withNames) {
		declared.name = nil // Files that were begun without names go on without them.
	}
	now := declared.declaration()
	if r.Err() != nil || was == now {
		return nil
	}
	hash := regexp.MustCompile(` with hash [0-9a-f]{16}`)
	was = hash.ReplaceAllString(was, "")
	now = hash.ReplaceAllString(now, "")
	if was == now {
		now += " with other names or in another order"
	}
	return &ChangeError{What: "series", Saved: was, Asked: now, Remedy: untaggedRemedy}
}

func (s *series) declaration() string {
	var b strings.Builder
	b.WriteString(s.title())
	if isKeyed(s.info) {
		b.WriteString(" by key")
	} else if s.hasLabels() {
		hash := xxhash.Sum64(fmt.Appendf(nil, "%q", s.info.Labels))
		fmt.Fprintf(&b, " by %d labels with hash %016x", len(s.info.Labels), hash)
	}
	for _, c := range s.info.Columns {
		fmt.Fprintf(&b, ", column %q of unit %q and type %s", c.Name, c.Unit, c.Type)
	}
	if s.name != nil {
		b.WriteString(withNames)
	}
	return b.String()
}

// title starts a declaration, so its wording must not change.
func (s *series) title() string {
	title := fmt.Sprintf("%s %q of unit %q", s.info.Kind, s.info.Name, s.info.Unit)
	if s.info.Kind == sim.GaugeSeries {
		title += fmt.Sprintf(" from %g", s.info.Start)
	}
	return title
}
