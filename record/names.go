package record

import (
	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/sim"
)

// Names lists the files that a recording of p may leave in o.Dir. It creates none.
func Names(p *sim.Program, o Options) (names []string) {
	if t := tracksOf(p, o); t != nil {
		for _, format := range t.Formats {
			names = append(names, tracks.FileName(format))
		}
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
	return names
}
