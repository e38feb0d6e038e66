package sweep

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/summary"
)

// analysis answers a question from the rows and points, which it gets in order while the results
// are written.
type analysis interface {
	addRow(Row)
	// addPoint follows the rows of a point. What it adds to the point becomes part of the summary.
	addPoint(context.Context, *Point) error
	// finish completes the summary, and may write files to dir.
	finish(ctx context.Context, dir string) error
}

// beginAnalyses sets up the tidy table, and those that the sweep asks for.
func (w *writer) beginAnalyses(ctx context.Context, dir string) (err error) {
	if w.tidy, err = w.newTidyWriter(dir); err != nil {
		return err
	}
	if w.Sweep.Fit != nil {
		f, err := w.newFitWriter(dir)
		if err != nil {
			return err
		}
		w.analyses = append(w.analyses, f)
	} else if w.Sweep.block > 1 {
		w.analyses = append(w.analyses, &sensitivityWriter{writer: w, means: map[string][]float64{}})
	}
	if w.Sweep.Template.IsSample() {
		c, err := w.newSampler(ctx)
		if err != nil {
			return err
		}
		w.analyses = append(w.analyses, c)
	}
	if w.Sweep.Choose != nil {
		c, err := w.newChoiceWriter(dir)
		if err != nil {
			return err
		}
		w.analyses = append(w.analyses, c)
	}
	w.addOpener()
	if w.Sweep.Baseline != nil {
		c, err := w.newComparer(ctx, dir)
		if err != nil {
			return err
		}
		w.analyses = append(w.analyses, c)
	} else if err := w.addScreener(ctx); err != nil {
		return err
	}
	if len(w.Sweep.OverTime) > 0 {
		b, err := w.newBandWriter(dir)
		if err != nil {
			return err
		}
		w.analyses = append(w.analyses, b)
	}
	return nil
}

// finding is an answer as the text and the report show it.
type finding struct {
	Title, Text string
	Columns     []string
	Rows        [][]string
	// Figures may be nil. Only the report calls it.
	Figures func() []report.Figure
	// Map may be nil. The report shows it at full width, above the table.
	Map *report.Figure
	// Output, if set, places the finding in the report's section about that output.
	Output string
}

// print writes the finding with tabs between its cells.
func (f finding) print(w io.Writer) {
	line := func(cells []string) string {
		var clean []string
		for _, cell := range cells {
			clean = append(clean, summary.OneLine(cell))
		}
		return strings.Join(clean, "\t")
	}
	fmt.Fprintf(w, "\n%s\n", summary.OneLine(f.Title))
	if f.Text != "" {
		fmt.Fprintln(w, summary.OneLine(f.Text))
	}
	if len(f.Rows) > 0 {
		fmt.Fprintln(w, strings.ToUpper(line(f.Columns)))
	}
	for _, row := range f.Rows {
		fmt.Fprintln(w, line(row))
	}
}
