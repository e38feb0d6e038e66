package scenario

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/scenario/internal/yamltree"
	"github.com/simnode/simnode/sim"
)

// trackSettings are the keys of record that begin with track.
type trackSettings struct {
	formats, kinds []string
	// tolerance is in metres, and 0 if it is not given.
	tolerance float64
	origin    sim.Vec
	// agents is 0 if it is not given.
	agents int
}

func trackOptions() []string {
	return []string{"track_kinds", "track_agents", "track_tolerance", "track_origin"}
}

func toleranceField() *field {
	f := lengthField()
	f.min, f.max = &limit{"0.001 m", 0.001}, &limit{"100 km", 100e3}
	return f
}

func textList(allowed []string) *field {
	return &field{kind: listField, typ: reflect.TypeFor[[]string](),
		elem: &field{kind: textField, typ: reflect.TypeFor[string](), enum: allowed}}
}

func (rr recordReader) readTracks(n *node) {
	t, before := &rr.tracks, rr.count
	*t = trackSettings{}
	rr.bindKey(n, "record", "tracks", textList(tracks.Formats()), &t.formats)
	rr.bindKey(n, "record", "track_kinds", textList(nil), &t.kinds)
	rr.bindKey(n, "record", "track_agents", trackAgentsField(), &t.agents)
	rr.bindKey(n, "record", "track_tolerance", toleranceField(), &t.tolerance)
	if e := n.Get("track_origin"); e != nil {
		rr.readTrackOrigin(e)
	}
	if rr.count == before {
		rr.checkRepeats("record.tracks", t.formats, shorten)
		rr.checkRepeats("record.track_kinds", t.kinds, shorten)
	}
	switch {
	case rr.count > before:
		t.formats = nil
	case len(t.formats) == 0:
		for _, key := range trackOptions() {
			if e := n.Get(key); e != nil {
				rr.warn(warning.UnusedInput,
					e.At, "record."+key, faultf("remove it, or add formats to record.tracks", "not used, because no tracks are recorded"))
			}
		}
	case n.Get("track_kinds") != nil && len(t.kinds) == 0:
		rr.reject("record.track_kinds", "list the kinds to track, or remove it", "the list is empty")
	case rr.sweeping:
		rr.warn(warning.UnusedInput,
			rr.place("record.tracks"), "record.tracks", faultf("to record the tracks of a single run, use the run command",
				"not used, because a sweep writes no tracks"))
	}
}

func (rr recordReader) readTrackOrigin(e *entry) {
	const path, help = "record.track_origin", "expected a place such as {lat: 40.5 deg, lon: -74 deg}"
	if e.Value.Kind != yamltree.Mapping {
		rr.add(e.Value.At, path, faultf(help, "expected a mapping, not %v", e.Value.Kind))
		return
	}
	rr.knownKeys(e.Value, path, []string{"lat", "lon"})
	angle := func(key string, most float64, to *float64) {
		if rr.bindKey(e.Value, path, key, angleField(most), to); e.Value.Get(key) == nil {
			rr.add(e.Value.At, join(path, key), faultf(help, "missing"))
		}
	}
	angle("lat", 90, &rr.tracks.origin.Y)
	angle("lon", 180, &rr.tracks.origin.X)
}

// setTracks checks the settings of tracks against the program, and adds them to it.
func (rr recordReader) setTracks(p *sim.Program) (warnings []placedWarning) {
	s := &rr.tracks
	if len(s.formats) == 0 {
		return nil
	}
	if p.Space.Kind == sim.NoSpace {
		reason := "its entities have no positions to track"
		if p.Placed != nil {
			reason = "nothing has a track: its entities stay at the nodes of a network"
		}
		rr.reject("record.tracks", "remove it, and watch the run with --view",
			"model %s has no space, so %s", p.Model.Name, reason)
		return nil
	}
	t := sim.Tracks{Formats: s.formats, Named: len(s.kinds) > 0, Tolerance: s.tolerance, Origin: s.origin,
		Start: time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)}
	t.Kinds, warnings = rr.trackedKinds(p)
	if rr.count > 0 {
		return nil
	}
	if t.Tolerance == 0 {
		t.Tolerance = defaultTolerance(p.Space)
	}
	if rr.calendar.known {
		t.Start = rr.calendar.start.UTC()
	}
	// kepler.gl knows a time in seconds by its 9 or 10 digits.
	if at := t.Start.Unix(); (at < 1e8 || at >= 1e10) && slices.Contains(t.Formats, "geojson") {
		warnings = append(warnings, newWarning(warning.IncompleteOutput, rr.place("start"), "start",
			faultf("to animate tracks.geojson there, choose another start", "kepler.gl reads only times from March 1973 to 2286")))
	}
	if e := rr.root.Present("record").Get("track_origin"); e != nil && p.Space.Kind == sim.Earth {
		warnings = append(warnings, newWarning(warning.UnusedInput,
			e.At, "record.track_origin", faultf("remove it", "not used, because the space is the earth")))
	}
	p.SetTracks(t)
	return append(warnings, rr.chooseAgents(p)...)
}

// defaultTolerance is 10 m, and less on a small plane or torus.
func defaultTolerance(s sim.Space) float64 {
	if s.Kind == sim.Earth {
		return 10
	}
	side := max(s.Bounds.Max.X-s.Bounds.Min.X, s.Bounds.Max.Y-s.Bounds.Min.Y)
	return min(10, max(side/1000, toleranceField().min.value))
}

const noPublications = "entities on a grid publish no positions"

// trackedKinds returns, by kind, whether it is tracked: if it is named or, by default, if the live
// view shows it as dots.
func (rr recordReader) trackedKinds(p *sim.Program) (tracked []bool, warnings []placedWarning) {
	var possible, onGrid, layers []string
	named := rr.tracks.kinds
	tracked = make([]bool, len(p.Kinds))
	for i, k := range p.Kinds {
		switch {
		case k.Leave != nil:
			onGrid = append(onGrid, k.Name)
		case k.Tiles:
			layers = append(layers, k.Name)
		default:
			possible = append(possible, k.Name)
			tracked[i] = slices.Contains(named, k.Name) || (len(named) == 0 && !k.Style.Hidden && k.Style.Side == 0)
		}
	}
	for i, t := range p.Declared().Agents {
		if t != nil {
			possible = append(possible, t.Kinds...)
			tracked[i] = tracked[i] || rr.tracks.namedAgents(t) != 0
		}
	}
	for i, name := range named {
		path := fmt.Sprintf("record.track_kinds[%d]", i)
		if slices.Contains(onGrid, name) {
			rr.reject(path, choiceHelp("", "other kinds", possible), "kind %s cannot be tracked: %s", name, noPublications)
		} else if slices.Contains(layers, name) {
			rr.reject(path, choiceHelp("", "other kinds", possible),
				"kind %s cannot be tracked: grids, fields and totals do not move", name)
		} else if !slices.Contains(possible, name) {
			rr.reject(path, choiceHelp(name, "kinds to track", possible), "unknown kind %s", quote(name))
		}
	}
	if len(named) == 0 {
		warnings = rr.reportUntracked(p, slices.Contains(tracked, true), possible, onGrid)
	}
	return tracked, warnings
}

// reportUntracked warns of what the live view shows and the tracks lack. If no kind is tracked, it
// refuses the tracks instead.
func (rr recordReader) reportUntracked(p *sim.Program, some bool, possible, onGrid []string) []placedWarning {
	const path = "record.tracks"
	at := rr.place(path)
	// Roads are worth a recording even without any entity to track.
	playsRoads := slices.Equal(rr.tracks.formats, []string{tracks.Play}) && p.HasEdgeHistories()
	some = some || playsRoads

	var reasons []string
	remedy := "remove it, and watch the run with --view"
	if len(onGrid)+len(p.DrawnFields()) > 0 {
		remedy = "remove it, and write the grid and the fields with record.agents (--agents), or watch the run with --view"
	}
	if len(onGrid) > 0 {
		reasons = append(reasons, fmt.Sprintf("%s (kind %s)", noPublications, strings.Join(onGrid, ", ")))
	}
	for _, f := range p.DrawnFields() {
		reasons = append(reasons, fmt.Sprintf("field %s is not recorded", p.Kinds[f.Kind].Name))
	}
	if p.HasEdgeHistories() && !playsRoads {
		reasons = append(reasons, "the vehicles of road traffic are not entities")
		remedy = "for the load of the roads, use only the format play"
	}
	reason := strings.Join(reasons, ", and ")
	switch {
	case some && reason == "":
	case some:
		return []placedWarning{newWarning(warning.IncompleteOutput,
			at, path, faultf("to accept that, list the kinds to track in record.track_kinds",
				"the tracks lack part of the model: %s", reason))}
	case reason != "":
		rr.add(at, path, faultf(remedy, "model %s has nothing to track: %s", p.Model.Name, reason))
	default:
		rr.add(at, path,
			faultf("remove it, or list a kind in record.track_kinds; "+choiceHelp("", "kinds to track", possible),
				"model %s has nothing to track: its kinds are cells, or hidden", p.Model.Name))
	}
	return nil
}

// addTrackSchema adds the keys of tracks to the properties of record.
func addTrackSchema(properties object) object {
	properties["tracks"] = object{"type": "array", "items": object{"enum": tracks.Formats()}, "uniqueItems": true, "default": []string{},
		"description": "Formats in which to write the tracks of the entities. The model needs a space."}
	properties["track_kinds"] = object{"type": "array", "items": object{"type": scalarTypes()}, "uniqueItems": true,
		"description": "The kinds, swarms or kinds of agents to track; by default, those that the live view shows as dots."}
	properties["track_agents"] = trackAgentsSchema()
	properties["track_tolerance"] = withDoc(lengthField().typeSchema(),
		"The maximum distance between a track and its entity, from 0.001 m to 100 km; "+
			"by default 10 m, or a thousandth of a smaller plane or torus.")
	properties["track_origin"] = object{"type": "object", "additionalProperties": false, "required": []string{"lat", "lon"},
		"properties":  object{"lat": angleField(90).typeSchema(), "lon": angleField(180).typeSchema()},
		"description": "The location on the earth of the point (0, 0) of a plane or torus; by default latitude and longitude 0."}
	return properties
}
