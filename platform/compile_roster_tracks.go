package platform

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"time"
	"unsafe"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/formats/filetype"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// noColumn is the heading that, under the key "columns", marks a column as not to be read.
const noColumn = "none"

// trackFile is the tracks of a file, in the order in which it first mentions them.
type trackFile struct {
	tracks []geodata.Track
	// names holds the name of each track, or "".
	names []string
	// warn reports a warning at its place in the file. The warning's Line is the Row of a report.
	warn func(code string, p *geodata.Problem)
}

// readTracks makes a platform of each track in a file.
func (ros *roster) readTracks(b *batch) {
	ros.builder.Uses(feature.Tracks)
	b.exclude("tracks", "table", "count", "at", "in")
	node := b.node.Get("tracks")
	t := b.template
	before := ros.doc.Problems()
	if i := slices.IndexFunc(t.slots, func(s *Slot) bool { return s.part.Role == MoverRole }); i >= 0 {
		node.Errorf(fmt.Sprintf("use a template that extends it and has \"parts: {%s: none}\"",
			t.slots[i].name),
			"%s has a mover, but the tracks determine how these platforms move", t.name)
	}
	ros.compiler.defineReplay()
	shared := &recording{rules: geodata.TrackRules{Space: ros.world.space, End: ros.builder.End(),
		MaxSpeed: ros.trackLimit(b.node.Get("max_speed"), "m/s"),
		MaxGap:   sim.FromSeconds(ros.trackLimit(b.node.Get("max_gap"), "s"))}}
	var file trackFile
	if ros.source.namesFeatures(node) && !ros.source.namesFile(node, filetype.Table) {
		file = ros.tracksOfGPX(b)
	} else {
		file = ros.tracksOfTable(b, shared)
	}
	if ros.doc.Problems() > before || file.warn == nil {
		return
	}
	found := shared.rules.Clean(file.tracks)
	if found.Refusal != nil {
		file.warn(warning.Refused, found.Refusal)
	}
	for _, p := range found.Warnings {
		file.warn(warning.DoubtfulValue, p)
	}
	ros.usesIf(found.Sparse+found.Fast > 0, feature.OwnPace)
	if found.Sparse > 0 {
		ros.doc.Note("%s: %d of its tracks usually report so seldom that a longer time than 30 min is no gap",
			node.Path(), found.Sparse)
	}
	if found.Fast > 0 {
		ros.doc.Note("%s: %d of its tracks keep up more than 400 m/s, which is taken to be right",
			node.Path(), found.Fast)
	}
	ros.addTracks(b, file, shared)
	ros.compiler.deferred.later = append(ros.compiler.deferred.later, func() { ros.putOnTerrain(b) })
}

// putOnTerrain lifts the reports that are on the ground to the terrain, which is installed later
// than the tracks are read.
func (ros *roster) putOnTerrain(b *batch) {
	for _, s := range ros.compiler.services.slots {
		terrain, isTerrain := s.provided.(Terrain)
		if !isTerrain || ros.world.space.Spec().Dims == 2 {
			continue
		}
		for i, r := range b.tracks {
			if r.rules.PutOnGround(&r.Track, terrain.Height) {
				b.positions[i] = r.Reports[0].Position
				ros.makeRoomFor(r, b.node.Get("tracks"))
			}
		}
	}
}

// makeRoomFor extends the space and the speed limit to a track.
func (ros *roster) makeRoomFor(r *recorded, node scenario.Node) {
	for k, report := range r.Reports {
		ros.extent.extend(report.Position)
		ros.compiler.limits.speed.raise(ros.world.space.Speed(r.motion(k)), node.Path())
	}
}

// trackLimit returns 0 for a limit that is not given.
func (ros *roster) trackLimit(node scenario.Node, unit string) float64 {
	if !node.Written() {
		return 0
	}
	return ros.values.number(reflect.StructTag(`above:"0 `+unit+`"`), node,
		ros.compiler.common.numberType(unit))
}

// addTracks gives the batch a platform for each track that has a part in the run.
func (ros *roster) addTracks(b *batch, file trackFile, shared *recording) {
	node := b.node.Get("tracks")
	taken := map[string]bool{}
	if name := b.node.Get("name"); name.Written() && len(file.tracks) == 1 {
		file.names[0] = ros.source.resolved(name).Text()
	} else if name.Written() {
		name.Errorf("remove it; their names come from the file",
			"there are %d tracks, which cannot share one name", len(file.tracks))
	}
	for i, track := range file.tracks {
		if len(track.Reports) == 0 {
			continue
		}
		name := cmp.Or(file.names[i], track.ID)
		for n, base := 1, name; taken[name] || ros.names.isPlatform(name); n++ {
			name = fmt.Sprintf("%s (%d)", base, n)
			if n == 1 {
				name = fmt.Sprintf("%s (%s)", base, track.ID)
			}
		}
		public := b.public
		r := &recorded{track, shared}
		public.Name = uint32(ros.names.text(name))
		taken[name] = true
		b.tracks = append(b.tracks, r)
		b.publics = append(b.publics, public)
		b.positions = append(b.positions, track.Reports[0].Position)
		ros.makeRoomFor(r, node)
	}
	b.template.moves = true
	if len(b.tracks) == 0 {
		node.Errorf("set start and end to the time of the recording",
			"no track has a position between the start and the end of the run")
	}
}

// tracksOfGPX reads the tracks of a GPX file. Their segments are joined.
func (ros *roster) tracksOfGPX(b *batch) (f trackFile) {
	if columns := b.node.Get("columns"); columns.Written() {
		columns.Errorf("remove it", "only a table has columns")
	}
	node, found := ros.files.features(b.node.Get("tracks"),
		sortOfFeature{"GPX track with times", func(f *geodata.Feature) bool {
			return slices.ContainsFunc(slices.Concat(f.Times...), func(t time.Time) bool { return !t.IsZero() })
		}})
	if len(found) == 0 {
		return f
	}
	f.warn = func(code string, p *geodata.Problem) { ros.files.warn(code, node, p) }
	anyAltitude := slices.ContainsFunc(found, func(f *geodata.Feature) bool { return f.HasAltitude })
	var earliest time.Time
	for _, feature := range found {
		earliest = slices.MinFunc(slices.DeleteFunc(append(slices.Concat(feature.Times...), earliest),
			time.Time.IsZero), time.Time.Compare)
	}
	if _, assumed := ros.doc.Since(earliest); assumed {
		node.Warn(warning.AssumedTime, "set start in the scenario to the date at time 0",
			"dates are read as the time since %s 00:00:00", earliest.Format(time.DateOnly))
	}
	for _, feature := range found {
		track := geodata.Track{ID: cmp.Or(feature.Name, fmt.Sprint("track ", feature.Number))}
		times := slices.Concat(feature.Times...)
		for i, at := range slices.Concat(feature.Lines...) {
			if !feature.HasAltitude && anyAltitude {
				at.Z = math.NaN()
			}
			if !times[i].IsZero() {
				since, _ := ros.doc.Since(times[i])
				track.Reports = append(track.Reports, geodata.Report{
					At:       sim.Time(since),
					Position: ros.world.fitted(at),
					Row:      feature.Line,
				})
			}
		}
		if n := len(times) - len(track.Reports); n > 0 {
			f.warn(warning.DoubtfulValue, feature.Problemf("", "%d of its points have no time, and are not used", n))
		}
		f.tracks, f.names = append(f.tracks, track), append(f.names, "")
	}
	return f
}

// trackColumns returns the columns of a table of tracks, with the headings of the usual exports of
// AIS, ADS-B and GPS loggers.
func (ros *roster) trackColumns(b *batch) []column {
	w := ros.world
	also := func(headings string) string { return fmt.Sprintf(" also:%q", headings) }
	id := also("mmsi,icao24,icao,hex,track_id,vessel_id,vehicle_id,flight_id,callsign,name")
	id += ` id_before:"callsign,name"`
	if b.node.Get("name").Written() {
		id += " " + optionalTag
	}
	columns := []column{
		{"id", textType(), id, nil},
		{"name", textType(), optionalTag + also("vessel_name,ship_name,callsign"), nil},
		{"time", secondsType(),
			`time:"stamp"` + also("timestamp,base_date_time,date_time,time_utc,utc,t,now"), nil},
	}
	axes := w.axisNames()
	for axis, name := range axes[:w.space.Spec().Dims] {
		headings, tag := w.axisHeadings()[axis], optionalTag
		if axis < 2 {
			tag += ` required:"yes"`
		}
		if axis < 2 && w.earth { // as GDAL and QGIS call them
			headings += [...]string{",x", ",y"}[axis]
		}
		columns = append(columns, column{name, w.axisType(axis), tag + also(headings), nil})
	}
	return ros.withHeadings(b.node.Get("columns"), b.template.withVariableColumns(columns))
}

// withHeadings applies the headings that the key "columns" gives.
func (ros *roster) withHeadings(node scenario.Node, columns []column) (kept []column) {
	var names []string
	for _, c := range columns {
		names = append(names, c.name)
		given := node.Get(c.name)
		switch heading := ros.source.resolved(given).Text(); {
		case !given.Written():
		case heading == noColumn &&
			(c.variable != nil || c.name == "name" || c.name == ros.world.axisNames()[2]):
			continue
		default:
			c.tag += fmt.Sprintf(" heading:%q", heading)
		}
		kept = append(kept, c)
	}
	node.Known(names...)
	return kept
}

// tracksOfTable reads a table with one report in each row.
func (ros *roster) tracksOfTable(b *batch, shared *recording) (f trackFile) {
	w := ros.world
	columns := ros.trackColumns(b)
	table, ok := ros.source.resolved(b.node.Get("tracks")).Recording(rowType(columns))
	if !ok {
		return f
	}
	f.warn = func(code string, p *geodata.Problem) {
		table.Cell(p.Line, "time", "").Warn(code, p.Help, "%s", p.Text)
	}
	field := func(row int, name string) reflect.Value {
		k := slices.IndexFunc(columns, func(c column) bool { return c.name == name && c.variable == nil })
		if k >= 0 {
			return table.Rows.Index(row).Field(k)
		}
		return reflect.Value{}
	}
	numbers := map[string]int{}
	axes := w.axisNames()
	skipped := []int{}
	hasIDs := false
	for row := 0; row < table.Rows.Len() && !hasIDs; row++ {
		hasIDs = !isNoLabel(field(row, "id").String())
	}
	for row := range table.Rows.Len() {
		id := field(row, "id").String()
		at := sim.Vec{
			X: field(row, axes[0]).Float(),
			Y: field(row, axes[1]).Float(),
		}
		// AIS reports an unknown position as 181 and 91. Such a row must not decide the tracks' order.
		if table.Missing(row, axes[0]) || table.Missing(row, axes[1]) ||
			(w.earth && at.X == 181 && at.Y == 91) || (hasIDs && isNoLabel(id)) {
			skipped = append(skipped, row)
			continue
		}
		if table.Missing(row, axes[2]) {
			at.Z = math.NaN()
		} else if z := field(row, axes[2]); z.IsValid() {
			at.Z = z.Float()
		}
		n, known := numbers[id]
		if !known {
			n, numbers[id] = len(f.tracks), len(f.tracks)
			f.tracks = append(f.tracks, geodata.Track{ID: cmp.Or(id, "track")})
			f.names = append(f.names, "")
			ros.atlas.notePosition(at)
		}
		if name := field(row, "name"); name.IsValid() && f.names[n] == "" && !isNoLabel(name.String()) {
			f.names[n] = strings.TrimSpace(name.String())
		}
		f.tracks[n].Reports = append(f.tracks[n].Reports, geodata.Report{
			At:       sim.Time(field(row, "time").Int()),
			Position: w.fromWritten(at),
			Row:      row,
			OnGround: table.OnGround(row),
		})
	}
	if len(skipped) > 0 {
		table.Cell(skipped[0], axes[0], "").Warn(warning.RowsLeftOut, "",
			"this row has no ID or no position, and is not used (%d in all)", len(skipped))
	}
	warnings, refusal := geodata.Sift(f.tracks, w.earth)
	if refusal != nil {
		table.Cell(refusal.Line, axes[0], "").Errorf(refusal.Help, "%s", refusal.Text)
		return f
	}
	for _, p := range warnings {
		table.Cell(p.Line, axes[0], "").Warn(warning.DoubtfulValue, p.Help, "%s", p.Text)
	}
	for _, track := range f.tracks {
		for i, r := range track.Reports {
			track.Reports[i].Position = w.fitted(r.Position)
			if math.IsNaN(r.Position.Z) {
				track.Reports[i].Position.Z = r.Position.Z
			}
		}
	}
	for k, c := range columns {
		if c.variable != nil && table.Has(c.name) {
			ros.refs.column(b, table, c.variable)
			shared.columns = append(shared.columns, ros.heldValues(table, k, c, f.tracks))
		}
	}
	return f
}

// isNoLabel reports whether an ID or a name is missing. Case counts: a ship may be called NAN.
func isNoLabel(text string) bool {
	return slices.Contains([]string{"", "NA", "N/A", "n/a", "<NA>", "NULL", "null", `\N`, "NaN",
		"nan", "None", "-"}, strings.TrimSpace(text))
}

// heldValues is columnValues for tracks. A report without a value leaves the variable as it is,
// and a platform starts with the last value so far.
func (ros *roster) heldValues(
	table scenario.Table, k int, c column, tracks []geodata.Track,
) func(int, *script.Frame) {
	c.variable.overwritten = true
	set := ros.columnValues(table, k, c.variable)
	source := make([]int32, table.Rows.Len())
	for _, track := range tracks {
		last := int32(-1)
		for _, r := range slices.SortedStableFunc(slices.Values(track.Reports), geodata.ByTime) {
			// An empty cell holds the variable's initial value, if that is constant.
			if !table.Missing(r.Row, c.name) || (last < 0 && c.variable.initial.Const) {
				last = int32(r.Row)
			}
			source[r.Row] = last
		}
	}
	return func(row int, f *script.Frame) {
		if !table.Missing(row, c.name) || (!(*core)(f.Self).Started && source[row] >= 0) {
			set(int(source[row]), f)
		}
	}
}

// defineReplay declares the events of recorded tracks, once.
func (c *compiler) defineReplay() *replay {
	if c.world.replay != nil {
		return c.world.replay
	}
	r := &replay{appear: sim.DefineEvent[sim.None](c.builder, "appear", sim.System)}
	r.report = defineEvent(c, "recorded-position", sim.System, r.reach)
	r.reported = c.reportSignal()
	c.deferred.handlers = append(c.deferred.handlers, func(t *template) {
		isAbsent := func(state unsafe.Pointer) bool { return (*core)(state).Absent }
		c.builder.DeclareAbsence(t.kind.Number(), isAbsent)
		sim.Handle(t.kind, r.appear, func(ctx *sim.Context, state *core, _ sim.None) {
			state.Absent, state.Hidden = false, false
			t.start(ctx, state)
		})
	})
	c.world.replay = r
	return r
}

// prepare completes the initial state of a track's platform, in which its rules start.
func (r *recorded) prepare(state *core, f *script.Frame) {
	late := r.Reports[0].At > 0
	state.Motion = r.motion(0)
	state.Absent = late
	state.Hidden = late
	for _, set := range r.columns {
		set(r.Reports[0].Row, f)
	}
}

// begin schedules the first events of a track's platform.
func (r *replay) begin(b *sim.Builder, id sim.EntityID, track *recorded) {
	first := track.Reports[0].At
	if first > 0 {
		r.appear.Init(b, id, first, sim.None{})
	}
	r.report.Init(b, id, first, reportNumber{Track: int32(len(r.tracks))})
	r.tracks = append(r.tracks, track)
}

func (c *compiler) reportSignal() Signal[sim.None] {
	return DefineCommonSignal[sim.None](c.common, "position_reported",
		"the platform has reached a position report of its recorded track")
}
