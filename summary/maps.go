package summary

import (
	"cmp"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/geo/crowd"
	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/record/mapdraw"
	"github.com/simnode/simnode/internal/record/playback"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/sim"
)

// drawings are what a report shows besides its plots.
type drawings struct {
	// pictures are the model's own.
	pictures []sim.Picture
	// peaks show each network in its worst interval. They are saved, but are not on the page.
	peaks []sim.Picture
	maps  []report.Map
}

// files returns the drawings that are saved.
func (d *drawings) files() []sim.Picture { return slices.Concat(d.pictures, d.peaks) }

// draw asks the model for its pictures and, if there will be a report, draws its maps.
func (r Run) draw(f *sim.Final) (d *drawings, err error) {
	d = &drawings{}
	d.pictures, err = modelPictures(f)
	if err != nil || r.Level < record.Summary || !r.Scenario.Record.Report {
		return d, err
	}
	if d.maps, err = r.swarmMaps(); err != nil {
		return nil, err
	}
	if len(d.pictures) == 0 && len(d.maps) == 0 {
		if d.maps, err = entityMaps(f); err != nil {
			return nil, err
		}
	}
	if len(d.pictures) == 0 && len(d.maps) == 0 {
		if d.maps, err = fieldMaps(f); err != nil {
			return nil, err
		}
	}
	// The model's code is called sequentially. Drawing does not call the model, so it runs in
	// parallel.
	var observed drawings
	var observedErr error
	var networks []*networkMap
	tasks := []func(){func() { observedErr = r.addObservations(&observed) }}
	for i, n := range f.Program.DrawnNetworks() {
		if !n.HasPositions() {
			continue
		}
		loads, err := loadsOf(f, n)
		if err != nil {
			return nil, err
		}
		m := &networkMap{title: n.Title}
		networks = append(networks, m)
		tasks = append(tasks, func() {
			m.onPage, m.peak, m.err = mapdraw.Network(f.Program, n, loads, fmt.Sprint("network-", i))
		})
	}
	r.Team.Do(tasks...)
	var bare []report.Map
	for _, m := range networks {
		switch {
		case m.err != nil:
			return nil, m.err
		case m.onPage.Bare:
			bare = append(bare, m.onPage)
		default:
			d.addNetwork(m.title, m.onPage, m.peak)
		}
	}
	d.maps = slices.Concat(d.maps, observed.maps, bare)
	if len(d.maps) > 0 || observedErr != nil {
		return d, observedErr
	}
	m, err := mapdraw.Scene(f.Program)
	if m.SVG != nil {
		d.maps = []report.Map{m}
	}
	return d, err
}

// swarmMaps draws the final agents of each swarm.
func (r Run) swarmMaps() (maps []report.Map, _ error) {
	request := crowd.Request{Measured: r.Recorder}
	p := r.Outcome.Final(&request).Program
	for kind, s := range request.Snapshots {
		if s == nil {
			continue
		}
		m, err := mapdraw.Swarm(p, uint16(kind), s, r.Outcome.End)
		if err != nil {
			return nil, err
		}
		maps = append(maps, m)
	}
	return maps, nil
}

// entityMaps draws the final entities of a Go model like a swarm, if they are a crowd that has no
// other picture. Nodes send none for a model that reads no states.
func entityMaps(f *sim.Final) ([]report.Map, error) {
	const fewestOfCrowd = 50
	p := f.Program
	hasOtherMaps := p.Space.Kind == sim.Earth || len(p.Networks) > 0 || p.ResultsInfo() != nil
	if f.Positions == nil || hasOtherMaps {
		return nil, nil
	}
	s := crowd.OfEntities(f)
	if len(s.Agents) < fewestOfCrowd {
		return nil, nil
	}
	// The snapshot has an attribute only if it has a single kind.
	kind := slices.IndexFunc(p.Kinds, func(k *sim.KindInfo) bool { return k.Name == s.Kinds[0] })
	m, err := mapdraw.Swarm(p, uint16(kind), s, f.End)
	m.Title = "The agents at the end"
	return []report.Map{m}, err
}

// fieldMaps draws the final values of each field.
func fieldMaps(f *sim.Final) (maps []report.Map, _ error) {
	for _, field := range f.Program.DrawnFields() {
		m, err := mapdraw.Field(f, field)
		if err != nil {
			return nil, err
		}
		maps = append(maps, m)
	}
	return maps, nil
}

// networkMap is what mapdraw.Network has made of a network.
type networkMap struct {
	title  string
	onPage report.Map
	peak   sim.Picture
	err    error
}

// loadsOf asks the model for what the maps of a network show.
func loadsOf(f *sim.Final, n sim.DrawnNetwork) (loads mapdraw.Loads, _ error) {
	history, err := historyOf(f, n)
	if err != nil {
		return loads, err
	}
	err = askModel(f, "history of network "+n.Title, func() error {
		loads = mapdraw.ReadLoads(f.Team, n, history)
		return nil
	})
	return loads, err
}

// historyOf asks the model for the history of a network, which is empty if there is none. It
// replaces Values by OfEdge.
func historyOf(f *sim.Final, n sim.DrawnNetwork) (h sim.EdgeHistory, err error) {
	read := n.History()
	if read == nil {
		return h, nil
	}
	err = askModel(f, "history of network "+n.Title, func() error {
		h = read(f)
		ragged := slices.ContainsFunc(h.Values, func(values []float32) bool {
			return len(values) != len(n.Edges())
		})
		if h.OfEdge == nil {
			// The model may use the same memory for the next network.
			h = byEdge(h, len(f.Program.Networks) > 1)
		}
		validScales := h.Every > 0 && h.Start >= 0 && h.Max >= 0 && !math.IsInf(h.Max, 0)
		if ragged || h.Intervals < 0 || (h.Intervals > 0 && !validScales) {
			return fmt.Errorf("it needs an Every above 0, a finite Start, Max and Intervals of 0 or more, "+
				"and %d values for each interval",
				len(n.Edges()))
		}
		return nil
	})
	return h, err
}

// byEdge returns a history whose OfEdge reads the Values of h, or a copy of them.
func byEdge(h sim.EdgeHistory, copies bool) sim.EdgeHistory {
	byInterval := slices.Clone(h.Values)
	if copies {
		for i := range byInterval {
			byInterval[i] = slices.Clone(byInterval[i])
		}
	}
	h.Values = nil
	h.Intervals = len(byInterval)
	h.OfEdge = func(edge int, values []float32) {
		for i := range values {
			values[i] = byInterval[i][edge]
		}
	}
	return h
}

// addLoads adds the histories of the networks to the run's recording, if the run has both.
func (r Run) addLoads(dir string, f *sim.Final) error {
	name := tracks.FileName(tracks.Play)
	if !f.Program.HasEdgeHistories() || !slices.Contains(r.Recorder.Outputs(), name) {
		return nil
	}
	loads := playback.Loads{}
	for i, n := range f.Program.DrawnNetworks() {
		history, err := historyOf(f, n)
		if err != nil {
			return err
		}
		if n.Style != nil && n.Style.Max > 0 && n.Style.Name == history.Name {
			loads[i] = history
		}
	}
	return streamFile(dir, name, func(file *os.File) error {
		var err error
		panicked := askModel(f, "history of a network", func() error {
			err = playback.CopyWithLoads(file, filepath.Join(dir, name), f.Program, loads)
			return nil
		})
		return cmp.Or(panicked, err)
	})
}

var notInName = regexp.MustCompile(`[^a-z0-9]+`)

func (d *drawings) addNetwork(title string, m report.Map, peak sim.Picture) {
	if peak.SVG != nil {
		name := strings.ToLower(fmt.Sprintf("%.100s", title))
		name = strings.Trim(notInName.ReplaceAllString(name, "-"), "-")
		peak.Name = cmp.Or(name, "network")
		for slices.ContainsFunc(d.files(), func(p sim.Picture) bool { return p.Name == peak.Name }) {
			peak.Name += "-map"
		}
		what := "The worst interval"
		if len(m.Frames) == 0 {
			what = "This picture"
		}
		m.Caption += " " + what + " is in " + peak.Name + ".svg."
		d.peaks = append(d.peaks, peak)
	}
	d.maps = append(d.maps, m)
}

// addObservations maps the counters, samples and tables. A gauge is a level of the whole run, and
// has no value in one place.
func (r Run) addObservations(d *drawings) error {
	var series []mapdraw.Observed
	var since sim.Time
	titled := r.seriesTitles()
	for i, info := range r.Scenario.Program.Series {
		if info.Kind == sim.GaugeSeries || r.repeatsCounter(i) {
			continue
		}
		o := mapdraw.Observed{SeriesInfo: info, Title: titled[info.Name], Stats: r.Recorder.Stats(i)}
		o.IsAside = r.isAside(info.Name)
		var places []sim.Vec
		places, since = r.Recorder.Places(i)
		for k, value := range r.Recorder.PlaceValues(i) {
			if at := places[k]; !math.IsInf(at.X, 0) && !math.IsInf(at.Y, 0) {
				o.Spots = append(o.Spots, mapdraw.Spot{At: at, Value: value})
			}
		}
		series = append(series, o)
	}
	maps, err := mapdraw.Observations(r.Scenario.Program, series)
	for _, m := range maps {
		if since > 0 {
			m.Caption += fmt.Sprintf(
				" Positions before %v are missing, because the checkpoint from which the run resumed contains none.",
				since)
		}
		d.maps = append(d.maps, m)
	}
	return err
}
