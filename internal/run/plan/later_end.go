package plan

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// This file decides whether a stored run can go on with other settings, such as a later end.

// EndText writes an end as a scenario does, without rounding.
func EndText(end sim.Time) string {
	if d, err := sim.ParseDuration(end.String()); err == nil && sim.Time(d) == end {
		return end.String()
	}
	return exactly(end)
}

// DiffersInEndAlone reports whether given, which ends at end, is not the stored run, but would be
// if that had the same end. It does not matter where either end is written.
func DiffersInEndAlone(stored, given scenario.Identity, end sim.Time) bool {
	if _, err := scenario.Match(stored, given, scenario.SameResults); err == nil || stored.Bundle == nil {
		return false
	}
	stored.Options.End, given.Options.End = EndText(end), EndText(end)
	_, err := scenario.Match(stored, given, scenario.SameResults)
	return err == nil
}

// CheckLaterEnd returns the reason why the checkpoints of the run was cannot lead to the results of
// later, which is that run with another end.
func CheckLaterEnd(was, later *Plan) error {
	switch {
	case later.Program.End <= was.Program.End:
		return errors.New("only a later end continues a run")
	case was.Program.DependsOnEnd():
		return fmt.Errorf("the setup of model %s depends on the end", was.Model.Name)
	case was.LacksValues():
		return errors.New("with --record off, it has kept too few values for another end")
	}
	return CheckSameRun(was.Scenario, later.Scenario)
}

// ErrOtherSetup is wrapped by CheckSameRun if only the end has changed, and the setup with it.
var ErrOtherSetup = errors.New("different initial entities or events")

// CheckSameRun returns an error that lists the differences between two scenarios that a resume does
// not allow.
func CheckSameRun(was, now *scenario.Scenario) error {
	var list []string
	differs := func(what string, a, b any) {
		if a != b {
			list = append(list, fmt.Sprintf("%s was %v and is now %v", what, a, b))
		}
	}
	differs("model", was.Model.Name, now.Model.Name)
	differs("title", strconv.Quote(was.Title), strconv.Quote(now.Title))
	differs("seed", was.Seed, now.Seed)
	differs("warm_up", was.Program.WarmUp, now.Program.WarmUp)
	differs("space", was.Space, now.Space)
	for i, s := range was.Settings {
		if i < len(now.Settings) {
			differs("params."+s.Name, s.Text, now.Settings[i].Text)
		}
	}
	for _, set := range now.Set {
		if strings.HasPrefix(strings.TrimSpace(set), "mappings") && !slices.Contains(was.Set, set) {
			list = append(list, "the mappings of tables differ")
			break
		}
	}
	if !reflect.DeepEqual(was.Program.Journal.All(), now.Program.Journal.All()) {
		list = append(list, "the table of inputs differs")
	}
	if len(list) > 0 {
		return errors.New(strings.Join(list, "; "))
	}
	if was.Program.End != now.Program.End && !sameSetup(was.Program, now.Program) {
		return fmt.Errorf("with end %v instead of %v, model %s has %w",
			now.Program.End, was.Program.End, was.Model.Name, ErrOtherSetup)
	}
	return nil
}

// sameSetup reports whether two programs start with the same limits, entities and events.
func sameSetup(a, b *sim.Program) bool {
	// A run that may last longer than planned stops itself, but need not once it is given an end.
	sameStops := a.StopEvery == b.StopEvery || a.Horizon(0) < a.End
	if a.Limits != b.Limits || !sameStops || !slices.Equal(a.EntityKind, b.EntityKind) || !slices.Equal(a.EntityPos, b.EntityPos) {
		return false
	}
	return a.StatesDigest() == b.StatesDigest()
}
