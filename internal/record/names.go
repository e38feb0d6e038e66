package record

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/formats/agentfiles"
	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/sim"
)

// Names lists the files that a recording of p may leave in o.Dir, with the model's own. It
// creates none.
func Names(p *sim.Program, o Options) (names []string) {
	if t := tracksOf(p, o); t != nil {
		for _, format := range t.Formats {
			names = append(names, tracks.FileName(format))
		}
	}
	if o.Agents && o.Level > Off {
		names = append(names, agentfiles.Index)
	}
	if o.Level < Statistical {
		return names
	}
	var tables []string
	for _, info := range p.Series {
		if info.Kind == sim.TableSeries {
			tables = append(tables, info.Name)
		}
	}
	bases := append(fileNames(tables), "series", "series.labels", "timeline")
	if o.Level == Raw {
		bases = append(bases, "events")
	}
	for _, base := range bases {
		for _, ext := range o.formats() {
			names = append(names, base+ext)
		}
	}
	for _, f := range p.OutputFiles() {
		names = append(names, f.Name)
	}
	return names
}

// checkModelFiles refuses a file of the model that has the name of a table's file in any format.
func checkModelFiles(p *sim.Program) error {
	for _, f := range p.OutputFiles() {
		names := Names(p, Options{Level: Statistical, CSV: true, Parquet: true})
		if slices.Contains(names[slices.Index(names, f.Name)+1:], f.Name) {
			return fmt.Errorf("model %s: file %q would replace the file of a table: choose another name", p.Model.Name, f.Name)
		}
	}
	return nil
}
