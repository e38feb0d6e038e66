package command

import (
	"context"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/summary"
)

func (e *Env) archivesCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "archives [flags]",
		Short: "List the runs in a cluster's archive",
		Long: `Lists the runs in the cluster's archive (simnode node --archive) with the newest checkpoint of each.
Resume one with simnode submit --from NAME.

` + clientCodes,
		Args: NoArguments,
	}
	return e.clientCommand(cmd, func(ctx context.Context, c *api.Client, f *clientFlags, _ []string) error {
		where, runs, err := c.Archives(ctx)
		if err != nil {
			return err
		}
		if f.format.Text == "json" {
			return e.PrintJSON(newArchivesJSON(where, runs))
		}
		return e.listArchives(where, runs)
	})
}

// archivesJSON is the output of archives -o json. Its keys and their order are stable.
type archivesJSON struct {
	Where string            `json:"where"`
	Runs  []archivedRunJSON `json:"runs"`
}

type archivedRunJSON struct {
	Name        string         `json:"name"`
	Title       string         `json:"title"`
	Model       string         `json:"model"`
	Checkpoints []archivedJSON `json:"checkpoints"`
	Problem     string         `json:"problem,omitempty"`
}

type archivedJSON struct {
	Number    uint64  `json:"number"`
	Time      float64 `json:"time_s"`
	Committed string  `json:"committed,omitempty"`
}

func newArchivesJSON(where string, runs []api.ArchivedRun) archivesJSON {
	out := archivesJSON{where, []archivedRunJSON{}}
	for _, r := range runs {
		run := archivedRunJSON{r.Name, r.Title, r.Model, []archivedJSON{}, r.Problem}
		for _, c := range r.Checkpoints {
			run.Checkpoints = append(run.Checkpoints, archivedJSON{c.Number, c.At.Seconds(), Stamp(c.Committed)})
		}
		out.Runs = append(out.Runs, run)
	}
	return out
}

func (e *Env) listArchives(where string, runs []api.ArchivedRun) error {
	if where == "" {
		return e.Printf("the node has no archive; configure one with %s node --archive WHERE\n", e.Program)
	}
	if err := e.Printf("archive %s\n", summary.OneLine(where)); err != nil {
		return err
	}
	if len(runs) == 0 {
		return e.Printf("no runs\n")
	}
	rows := [][]string{{"RUN", "NAME", "MODEL", "NEWEST", "TIME", "STORED", "PROBLEM"}}
	for _, r := range runs {
		row := []string{r.Name, r.Title, r.Model, "", "", "", r.Problem}
		if n := len(r.Checkpoints); n > 0 {
			c := r.Checkpoints[n-1]
			row[3] = strconv.FormatUint(c.Number, 10)
			row[4] = c.At.String()
			row[5] = Stamp(c.Committed)
		}
		rows = append(rows, row)
	}
	return e.Table(rows)
}
