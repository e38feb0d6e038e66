package command

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

func (e *Env) mapCommand() *cobra.Command {
	cmd := e.clientCommand(&cobra.Command{
		Use:   "map [JOB] [flags]",
		Short: "Draw the regions of a job, coloured by load",
		Long: `Draws how the space of a job is divided. Each region shows its number, its node and its busy time relative to the
mean. A job that has ended shows its last map and its average load. JOB defaults to the only unfinished job, or to
the last job if all have finished.

The map is in colour on a terminal, unless NO_COLOR is set, and shaded otherwise. For an image, use -o svg >
map.svg.

` + clientCodes,
		Args: oneJob,
	}, func(ctx context.Context, c *api.Client, f *clientFlags, args []string) error {
		id, err := pickAny(ctx, c, args)
		if err != nil {
			return err
		}
		if id == "" {
			return usage.Errorf("JOB is empty: specify an ID such as job-1, or omit it")
		}
		_, jobs, err := e.askStatus(ctx, c, id)
		if err != nil {
			return err
		}
		return e.printMap(jobs[0], f.format.Text)
	})
	output := cmd.Flags().Lookup("output")
	format := output.Value.(*Word)
	output.Usage = "format: text, json or svg"
	format.allowed = append(format.allowed, "svg")
	return cmd
}

func (e *Env) printMap(j api.JobStatus, format string) error {
	p, err := partitionOf(j)
	switch {
	case err != nil:
		return err
	case format == "json":
		return e.PrintJSON(newMapJSON(j, p.Map))
	case format == "svg":
		_, err := e.Stdout.Write(p.SVG())
		return err
	}
	colour := e.showsColour()
	if err := e.Printf("%s\n%s\n\n%s\n", p.Title, p.Caption, p.Text(colour)); err != nil {
		return err
	}
	return e.describeLoad(j)
}

// partitionOf returns the drawing of a job's regions.
func partitionOf(j api.JobStatus) (report.Partition, error) {
	p := report.Partition{Title: summary.OneLine(fmt.Sprintf("%s (%s), %s", j.ID, j.Name, j.Phase))}
	l := jobLoad(j)
	if l == nil {
		return p, noMap(j)
	}
	for _, r := range l.Regions {
		p.Load, p.Owners = append(p.Load, r.Busy), append(p.Owners, summary.OneLine(r.Node))
	}
	noBorders := " The regions have no borders, as the model has no space or its entities are dealt out, so they are drawn as a grid."
	switch {
	case !l.Measured:
		p.Caption = "The load is not known."
		noBorders = " Nor are the borders, so the regions are drawn as a grid."
	case j.Phase.Ended():
		p.Caption = "Load is the average busy time since the job last started or resumed."
	default:
		p.Caption = "Load is recent busy time."
	}
	if len(l.Map) == 0 {
		p.Caption += noBorders
		return p, nil
	}
	p.Map = new(partition.Map)
	if err := p.Map.UnmarshalBinary(l.Map); err != nil || p.Map.Len() != len(l.Regions) {
		return p, fmt.Errorf("cannot read the map of %s: check that this program and the nodes have the same version", j.ID)
	}
	if p.Map.Sheets() > 1 {
		p.Caption += " Each set that is kept apart is drawn to the right of the rest."
	}
	if p.Map.Axes() == 3 {
		p.Caption += " The space is sliced at half its height."
	}
	return p, nil
}

// noMap explains why a job has nothing to draw.
func noMap(j api.JobStatus) error {
	switch {
	case j.Spec.Sweep:
		return fmt.Errorf("%s is a sweep, which has no map", j.ID)
	case j.Regions > 0:
		return fmt.Errorf("the cluster does not report the map of %s: check that this program and the nodes have the same version", j.ID)
	case j.Phase.Ended():
		return fmt.Errorf("%s has no map: it ended before it started to run", j.ID)
	}
	why := string(j.Phase)
	if j.Progress != nil {
		why = cmp.Or(j.Progress.Reason, why)
	}
	return fmt.Errorf("%s has no map yet (%s): try again when it is running", j.ID, why)
}

// mapJSON is the output of map -o json.
type mapJSON struct {
	Job   string        `json:"job"`
	Phase control.Phase `json:"phase"`
	loadJSON
}

func newMapJSON(j api.JobStatus, m *partition.Map) mapJSON {
	out := mapJSON{j.ID, j.Phase, *newLoadJSON(jobLoad(j))}
	if m == nil {
		return out
	}
	for i := range out.Regions {
		r, b := &out.Regions[i], m.DrawBox(i)
		r.Apart = m.SheetOf(i)
		r.Min = []float64{b.Min.X, b.Min.Y, b.Min.Z}[:m.Axes()]
		r.Max = []float64{b.Max.X, b.Max.Y, b.Max.Z}[:m.Axes()]
	}
	return out
}
