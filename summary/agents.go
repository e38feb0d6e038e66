package summary

import (
	"cmp"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/formats/agentfiles"
	"github.com/simnode/simnode/internal/record/report"
)

// AgentFiles describes the Parquet files of one swarm, one kind on the grid, or one field.
type AgentFiles struct {
	// Dir is the directory of the files, within the output directory.
	Dir string `json:"dir"`
	// Sample is the probability with which an agent was chosen, or 1 if all were.
	Sample float64 `json:"sample"`
	// Times counts the simulated times that have rows.
	Times int   `json:"times"`
	Rows  int64 `json:"rows"`
	Files int   `json:"files"`
	Bytes int64 `json:"bytes"`
}

// agentFiles returns Summary.AgentFiles and Summary.FieldFiles.
func (r Run) agentFiles() (ofAgents, ofFields []AgentFiles, err error) {
	if !slices.Contains(r.Recorder.Outputs(), agentfiles.Index) {
		return nil, nil, nil
	}
	files, err := agentfiles.LoadIndex(filepath.Join(cmp.Or(r.Path, r.Dir), agentfiles.Index))
	tables := r.Scenario.Program.Declared().Exported()
	dirs := agentfiles.Dirs(tables)
	for _, sum := range sumsOf(files) {
		isField := func(t *agents.Table) bool {
			return t != nil && t.Form == agents.FieldCells && dirs[t.Name] == path.Base(sum.Dir)
		}
		if slices.ContainsFunc(tables, isField) {
			ofFields = append(ofFields, sum)
		} else {
			ofAgents = append(ofAgents, sum)
		}
	}
	return ofAgents, ofFields, err
}

// sumsOf sums up the rows of an index, by directory and size of sample. It reorders files.
func sumsOf(files []agentfiles.File) (list []AgentFiles) {
	slices.SortStableFunc(files, func(a, b agentfiles.File) int { return cmp.Compare(a.Dir(), b.Dir()) })
	for i, f := range files {
		isFirst := i == 0 || f.Dir() != files[i-1].Dir() || f.Sample != files[i-1].Sample
		if isFirst {
			list = append(list, AgentFiles{Dir: f.Dir(), Sample: f.Sample})
		}
		sum := &list[len(list)-1]
		if isFirst || f.Time != files[i-1].Time {
			sum.Times++
		}
		sum.Rows += f.Rows
		sum.Files++
		sum.Bytes += f.Bytes
	}
	return list
}

// agentFileFacts says where the agents and fields are, and how many.
func (s *Summary) agentFileFacts() (facts []report.Fact) {
	out := ""
	for _, output := range s.Outputs {
		if dir, isIndex := strings.CutSuffix(output, agentfiles.Index); isIndex {
			out = dir
		}
	}
	add := func(a AgentFiles, which string) {
		facts = append(facts, report.Fact{Name: "parquet", Value: fmt.Sprintf("%s%s has %s at %s: %s, %s",
			out, a.Dir, which, counted(uint64(a.Times), "time"), counted(uint64(a.Rows), "row"),
			bytesize.Format(uint64(a.Bytes)))})
	}
	for _, a := range s.AgentFiles {
		which := "all agents"
		if a.Sample < 1 {
			which = fmt.Sprintf("a sample of %.6g %% of the agents", 100*a.Sample)
		}
		add(a, which)
	}
	for _, f := range s.FieldFiles {
		add(f, "all cells")
	}
	return facts
}
