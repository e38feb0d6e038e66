package command

import (
	"fmt"
	"strings"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/summary"
)

func federatesOf(j api.JobStatus) []participant.Federate {
	if j.Progress == nil || j.Progress.Federation == nil {
		return nil
	}
	return j.Progress.Federation.Federates
}

// describeFederates prints a table for each job that takes part in a federation.
func (e *Env) describeFederates(jobs ...api.JobStatus) error {
	yes := map[bool]string{true: "yes", false: "no"}
	for _, j := range jobs {
		rows := [][]string{{"FEDERATE", "TYPE", "REGULATING", "CONSTRAINED", "TIME", "LOOKAHEAD", "REQUEST", "WAITS FOR"}}
		for _, f := range federatesOf(j) {
			rows = append(rows, []string{f.Name, f.Type, yes[f.Regulating], yes[f.Constrained], f.Time, f.Lookahead, f.Request, strings.Join(f.WaitsFor, ", ")})
		}
		if len(rows) == 1 {
			continue
		}
		fmt.Fprintf(e.Stdout, "\nfederates of %s\n", summary.OneLine(j.ID))
		if err := e.Table(rows); err != nil {
			return err
		}
	}
	return nil
}
