package summary

import (
	"strings"

	"github.com/simnode/simnode/internal/outdir/asrun"
	"github.com/simnode/simnode/usage"
)

const singleDrawFact = "random"

// singleDraw returns the line that tells of a random run how to get means, or "" for another run.
func (s *Summary) singleDraw() string {
	if !s.Random {
		return ""
	}
	return "one random draw; for means with intervals, run: " + s.sweepCommand()
}

// sweepCommand returns the command that repeats the run with other seeds.
func (s *Summary) sweepCommand() string {
	if asrun.ShownName(s.Scenario) == asrun.FromPython {
		return "simnode.sweep(scenario)"
	}
	words := []string{"simnode", "sweep", usage.Quote(s.Scenario)}
	for _, override := range s.overrides {
		path, _, _ := strings.Cut(override, "=")
		if strings.TrimSpace(path) == "end" || len(setupOverrides([]string{override})) > 0 {
			words = append(words, "--set", usage.Quote(override))
		}
	}
	return strings.Join(words, " ")
}
