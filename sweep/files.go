package sweep

import (
	"slices"

	"github.com/simnode/simnode/summary"
)

// Files lists the results that Write creates for this sweep, the summary last. It leaves out the
// files about links, since only the runs show whether the model has any.
func (s *Sweep) Files() []string { return filesWith(s.extraFiles()) }

// Files lists the results that were written with the summary, which is last.
func (s *Summary) Files() []string { return filesWith(s.ExtraFiles) }

func filesWith(extra []string) []string {
	tables := []string{runsFile, pointsFile, failedFile}
	return slices.Concat(tables, extra, []string{summary.Page, summary.File})
}

func (s *Sweep) extraFiles() (names []string) {
	names = []string{tidyFile, tidyColumnsFile}
	if s.Baseline != nil {
		names = append(names, compareFile)
	}
	if len(s.OverTime) > 0 {
		names = append(names, bandsFile)
	}
	if s.Template != nil && s.Template.IsSample() {
		names = append(names, sampleFile)
	}
	if s.Choose != nil {
		names = append(names, choiceFile)
	}
	if s.Fit != nil {
		names = append(names, fitFile)
	} else if s.block > 1 {
		names = append(names, sensitivityFile)
	}
	return names
}

// possibleFiles lists the results that any sweep may have written.
func possibleFiles() []string {
	return filesWith([]string{
		tidyFile, tidyColumnsFile, compareFile, bandsFile, sensitivityFile, fitFile, choiceFile, linksMapFile, linksFile,
		sampleFile,
	})
}
