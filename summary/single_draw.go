package summary

import (
	"cmp"
	"strings"

	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/usage"
)

const singleDrawFact = "random"

// singleDraw returns the line which says that the run is one random draw, and how to get means. It
// returns "" if the run has drawn no random numbers.
func (s *Summary) singleDraw() string {
	switch {
	case !s.Random:
		return ""
	case s.sweepFlags == nil:
		return "one random draw; for means with intervals, give any overrides to: " + s.sweepCommand()
	}
	return "one random draw; for means with intervals, run: " + s.sweepCommand()
}

// sweepCommand returns the command that repeats the run with other seeds.
func (s *Summary) sweepCommand() string {
	file := s.Scenario
	if s.ScenarioFile != "" {
		file = s.ScenarioFile
	}
	if asrun.ShownName(file) == asrun.FromPython {
		return "simnode.sweep(scenario)"
	}
	words := []string{cmp.Or(s.Command, "simnode"), "sweep", usage.Quote(file)}
	for _, word := range s.sweepFlags {
		words = append(words, usage.Quote(word))
	}
	return strings.Join(words, " ")
}
