package streets

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/geo/osm"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/sim"
)

// lineReader makes a mesh from the features of a file.
type lineReader struct {
	*builder
	mesh
	// index finds a vertex by its rounded position.
	index map[[2]int64]int32
	// twoWay holds, for each road of the mesh, its feature if a twin may still join the road.
	twoWay []*geodata.Feature
	// pairs holds the road of each pair of twins.
	pairs map[[2]*geodata.Feature]int32
	// ends holds the vertices at the ends of the lines, except of those with the tag noexit.
	ends []int32
}

// shapes is what the shapes of the lines show about a file.
type shapes struct {
	*joiner
	// paired counts the lines that have a twin, and lone the other two-way lines without a
	// direction.
	paired, lone int
}

// lineFile is a file of lines whose properties are tags, and how to read it.
type lineFile struct {
	*geodata.File
	// isExtract is set if the lines have OpenStreetMap's classes. Only their largest part is kept.
	isExtract bool
	// hasOthers is set if a line without a class may be something other than a road.
	hasOthers bool
	// joinWithin is the widest gap to close, in metres.
	joinWithin float64
}

// FromLines joins the lines of a file where they share a vertex or an end touches a line, after
// translating their properties. The links of a run are read as they are.
func (o Options) FromLines(f *geodata.File, m Mapping) (*Network, error) {
	if slices.ContainsFunc(f.Features, isLink) {
		return o.build(func(b *builder) error {
			b.conversion = f.Conversion
			b.Warnings = slices.Clone(f.Warnings)
			return b.readLinks(m.translate(f).Features, m.lineFile(f).joinWithin)
		})
	}
	overture := isOverture(f)
	if overture {
		f = fromOverture(f, o.Earth)
	}
	q := inquire(f, m, o.Profile)
	network, found, err := o.joinLines(q.lineFile(f, m))
	if err != nil && (overture || len(q.notes)+len(q.List) > 0) {
		// The cause may be a property that was misunderstood. A doubt names it and has a remedy.
		network, found, _ = o.joinLines(q.giveUp(f, m, err))
	}
	if network == nil {
		return nil, err
	}
	q.askAboutShapes(found, o.Profile)
	network.doubts = q.Doubts
	network.Notes = slices.Concat(q.notes, network.Notes)
	if overture || len(q.notes) > 0 {
		network.use(feature.RoadProperties)
	}
	return network, nil
}

// lineFile returns a file as the mapping alone has it read.
func (m Mapping) lineFile(f *geodata.File) lineFile {
	l := lineFile{File: f, joinWithin: usualJoin}
	if m.joinWithin != "" {
		l.joinWithin = m.widestGap
	}
	hasClass := func(f geodata.Feature) bool {
		return slices.ContainsFunc([]string{"highway", "fclass"}, func(key string) bool {
			return f.Tag(key) != "" && m.leaves(key)
		})
	}
	l.isExtract = !m.touches("highway") && slices.ContainsFunc(f.Features, hasClass)
	l.hasOthers = l.isExtract
	return l
}

// lineFile returns the file with all that the inquiry has found. given is the user's mapping.
func (q *inquiry) lineFile(f *geodata.File, given Mapping) lineFile {
	l := given.lineFile(f)
	if q.classes != nil {
		l.isExtract, l.hasOthers = true, q.FromOSM
	}
	if len(q.notes) > 0 {
		given = q.mapping
	}
	l.File = given.translate(f)
	return l
}

// giveUp returns the file without classes, and makes sure that it is refused.
func (q *inquiry) giveUp(f *geodata.File, given Mapping, cause error) lineFile {
	if len(q.List) == 0 {
		q.add("highway", "%s", strings.Join(append(q.notes, cause.Error()), ", and "))
		if q.classes != nil {
			q.proposal.Ignore(q.classes.Name)
		}
	}
	plain := Mapping{ignored: []string{"highway", "fclass"}}
	l := given.lineFile(f)
	l.File = plain.translate(given.translate(f))
	l.isExtract, l.hasOthers = false, false
	return l
}

func (o Options) joinLines(f lineFile) (network *Network, found shapes, err error) {
	network, err = o.build(func(b *builder) error {
		unused := *b
		r := b.meshOfLines(f, f.Features)
		joins := findJoins(&r.mesh, r.ends, b.Earth, f.joinWithin)
		if joins.joined > 0 {
			mended := joins.mend(f.Features, r.index)
			*b = unused
			r = b.meshOfLines(f, mended)
			b.use(feature.JoinedEnds)
		}
		r.pinTurningPoints()
		found.joiner = joins
		found.paired, found.lone = r.countTwins()
		b.noteShapes(found)
		if !f.isExtract {
			b.noteLookalikes(f.File)
		}
		if err := b.addMesh(&r.mesh); err != nil {
			return err
		}
		if !f.isExtract {
			b.orderJunctions()
		}
		if err := b.connect(); err != nil {
			return err
		}
		// Lines that are all one-way, such as a single motorway, have no largest part to keep.
		return b.keepLargest(f.isExtract && b.longestPart() != 0)
	})
	return network, found, err
}

func (b *builder) meshOfLines(f lineFile, features []geodata.Feature) *lineReader {
	b.conversion = f.Conversion
	b.Warnings = slices.Clone(f.Warnings)
	r := &lineReader{
		builder: b,
		index:   map[[2]int64]int32{},
		pairs:   map[[2]*geodata.Feature]int32{},
	}
	b.findBlankKeys(features)
	r.addFeatures(features, f.hasOthers)
	return r
}

func (b *builder) noteShapes(s shapes) {
	if s.paired > 0 {
		b.notef("%d lines have a reversed duplicate, so each is treated as one direction", s.paired)
	}
	j := s.joiner
	if j.joined > 0 {
		b.notef("joined the ends of lines at %s within %g m of another line",
			wording.Counted(j.joined, "place"), j.within)
	}
	if len(j.gaps) > 0 {
		b.notef("%d of %d dead ends lie within %d m of another line, and are not joined to it",
			len(j.gaps), j.deadEnds, evidence.NearMiss)
	}
	if j.isCrowded {
		b.losef("joined the lines only where they share a vertex, since too many lie on each other")
	}
}

func (r *lineReader) vertexAt(at sim.Vec) int32 {
	key := geodata.VertexKey(at, r.Earth)
	v, known := r.index[key]
	if !known {
		if r.Earth {
			at.X = math.Remainder(at.X, 360)
		}
		v = int32(len(r.vertices))
		r.index[key] = v
		r.vertices = append(r.vertices, vertex{at: at})
	}
	return v
}

func (r *lineReader) addFeatures(features []geodata.Feature, hasOthers bool) {
	var others, barred int
	for i := range features {
		f := &features[i]
		tag := featureTags(f)
		r.nextObject()
		if first(tag, "osm_id", "osmid", "@id", "fclass") != "" {
			r.Credit = osm.Credit
		}
		if tag("highway") == "traffic_signals" && len(f.Points) > 0 {
			v := r.vertexAt(f.Points[0])
			r.vertices[v].signal = r.signalOf(tag)
		} else if len(f.Lines) == 0 || (hasOthers && tag("highway") == "" && !isPlain(f)) {
			others++
		} else if lanes := r.rowLanes(tag); lanes == [2]lane{} {
			barred++
		} else {
			r.addLines(f, lanes)
		}
	}
	if others+barred > 0 {
		r.notef("skipped %d of %d features, which are not roads for %s",
			others+barred, len(features), r.Profile)
	}
	if others > 0 {
		r.losef("skipped %d of %d features that are not roads", others, len(features))
	}
}

// addLines adds the lines of a road. A road that a zero closes stays in the mesh, so that its
// junctions keep their numbers.
func (r *lineReader) addLines(f *geodata.Feature, lanes [2]lane) {
	tag := featureTags(f)
	lanes = r.withDuration(lanes, tag, r.lengthOf(f))
	open := r.withoutZeros(tag, lanes)
	if open != lanes {
		r.losses.closed++
	}
	road := r.addRoad(r.roadOf(open, tag, waysOf(f.Tag)))
	way, _ := geodata.Direction(tag)
	isTwoWay := lanes[0].speed > 0 && (lanes[1].speed > 0 || (isEdge(tag) && way == geodata.BothWays))
	r.twoWay = append(r.twoWay, nil)
	if isTwoWay {
		r.twoWay[road] = f
	}
	for _, line := range f.Lines {
		for k := 1; k < len(line); k++ {
			from, to := r.vertexAt(line[k-1]), r.vertexAt(line[k])
			if r.twoWay[road] == nil || !r.joinTwin(from, to, f) {
				r.addStep(from, to, road)
			}
		}
		if len(line) > 1 && tag("noexit") != "yes" {
			r.ends = append(r.ends, r.vertexAt(line[0]), r.vertexAt(line[len(line)-1]))
		}
	}
}

// lengthOf returns a function that measures the lines of a feature.
func (b *builder) lengthOf(f *geodata.Feature) func() float64 {
	return func() (metres float64) {
		for _, line := range f.Lines {
			metres += b.length(line...)
		}
		return metres
	}
}

// joinTwin looks for a step of a two-way line that was drawn between the same vertices in reverse.
// If there is one, joinTwin makes the feature the other direction of that step, and returns true.
func (r *lineReader) joinTwin(from, to int32, f *geodata.Feature) bool {
	const mostExits = 64
	exits := r.vertices[to].exits
	for _, s := range exits[:min(len(exits), mostExits)] {
		twin := r.twoWay[r.steps[s].road]
		if s&1 == 1 || r.steps[s].to != from || twin == nil {
			continue
		}
		pair := [2]*geodata.Feature{twin, f}
		road, known := r.pairs[pair]
		if !known {
			road = r.addRoad(r.pairedRoad(pair))
			r.twoWay = append(r.twoWay, nil)
			r.pairs[pair] = road
		}
		r.steps[s].road = road
		r.steps[s^1].road = road
		return true
	}
	return false
}

// pairedRoad returns the road whose directions are two features, each with its own values.
func (r *lineReader) pairedRoad(pair [2]*geodata.Feature) road {
	before := r.losses // Both features have been counted already.
	paired := road{noFrontage: true}
	for side, f := range pair {
		tag := featureTags(f)
		ways := waysOf(f.Tag)
		if len(ways) == 0 { // Only in OpenStreetMap are the lanes those of both directions.
			tag = withTag(tag, "oneway", "yes")
		}
		lanes := r.withDuration(r.rowLanes(tag), tag, r.lengthOf(f))
		own := r.roadOf(r.withoutZeros(tag, lanes), tag, ways)
		paired.lanes[side] = own.lanes[0]
		paired.ways[side] = ways
		paired.noFrontage = paired.noFrontage && own.noFrontage
		paired.motorway = paired.motorway || own.motorway
		paired.isOffGround = paired.isOffGround || own.isOffGround
	}
	r.losses = before
	return paired
}

// pinTurningPoints keeps the junction at the end of a street that is drawn as two one-way lines.
// They would otherwise become one link, out and back.
func (r *lineReader) pinTurningPoints() {
	for _, end := range r.ends {
		if v := &r.vertices[end]; r.runsThrough(v) && r.steps[v.exits[0]].to == r.steps[v.exits[1]].to {
			v.pinned = true
			r.use(feature.RoadProperties)
		}
	}
}

// countTwins returns the fields paired and lone of shapes.
func (r *lineReader) countTwins() (paired, lone int) {
	isPaired := map[*geodata.Feature]bool{}
	for pair := range r.pairs {
		isPaired[pair[0]] = true
		isPaired[pair[1]] = true
	}
	for _, f := range r.twoWay {
		if f != nil && !isPaired[f] && f.Tag("oneway") == "" {
			lone++
		}
	}
	return len(isPaired), lone
}

// findBlankKeys finds the properties that are 0 in all lines. Such a column was never filled in.
func (b *builder) findBlankKeys(features []geodata.Feature) {
	keys := []string{"capacity", "lanes", "maxspeed", "lanes:forward", "lanes:backward",
		"capacity:forward", "capacity:backward"}
	for _, key := range keys {
		hasOther := func(f geodata.Feature) bool { return len(f.Lines) > 0 && !isZero(f.Tag(key)) }
		if !slices.ContainsFunc(features, hasOther) {
			b.blank = append(b.blank, key)
		}
	}
	isGeofabrik := func(f geodata.Feature) bool { return f.Has("fclass") }
	if slices.ContainsFunc(features, isGeofabrik) { // Its 0 means that the limit is unknown.
		b.blank = append(b.blank, "maxspeed")
	} else if len(b.blank) > 0 {
		b.losef("ignored %s, which is 0 in every line", strings.Join(b.blank, " and "))
	}
}

// withoutZeros closes the directions of a line or row that have no capacity, lanes or speed.
func (b *builder) withoutZeros(tag tags, lanes [2]lane) [2]lane {
	zero := func(key string) bool { return isZero(tag(key)) && !slices.Contains(b.blank, key) }
	for side := range lanes {
		lacksLanes := zero("lanes") || (!isEdge(tag) && zero("lanes"+sideSuffix(side)))
		if zero("capacity") || zero("capacity"+sideSuffix(side)) || (b.Profile == Cars && (lacksLanes || zero("maxspeed"))) {
			lanes[side] = lane{}
		}
	}
	return lanes
}

// isZero reports whether a text is the number 0, with or without a unit.
func isZero(text string) bool {
	number, _, _ := strings.Cut(strings.TrimSpace(text), " ")
	if number == "" {
		return false
	}
	x, err := strconv.ParseFloat(number, 64)
	return err == nil && x == 0
}

// waysOf returns the ways of OpenStreetMap that a line or row names, as in 7, way/7 or [7, 8].
func waysOf(tag tags) (ways []int64) {
	isSeparator := func(c rune) bool { return strings.ContainsRune(`[](),; "'`, c) }
	text := first(tag, "ways", "osm_id", "osmid", "@id")
	for word := range strings.FieldsFuncSeq(text, isSeparator) {
		word = strings.TrimPrefix(strings.TrimPrefix(word, "way/"), "w")
		if id, err := strconv.ParseInt(strings.TrimSuffix(word, ".0"), 10, 64); err == nil {
			ways = append(ways, id)
		}
	}
	return ways
}

// noteLookalikes names the properties that seem to describe a road, but have a name that is not
// read.
func (b *builder) noteLookalikes(f *geodata.File) {
	keys := map[string]bool{}
	for i := range f.Features {
		for key := range f.Features[i].Properties {
			keys[key] = true
		}
	}
	lookalikes := []struct{ fragment, meant string }{
		{"speed", "maxspeed"}, {"lane", "lanes"}, {"cap", "capacity"},
	}
	for _, l := range lookalikes {
		for _, key := range slices.Sorted(maps.Keys(keys)) {
			isRead := strings.HasPrefix(key, l.meant+":") || strings.Contains(key, ":"+l.meant)
			if strings.Contains(key, l.fragment) && !keys[l.meant] && !isRead {
				b.losef("the property %s is not used (map it to %s if that is what it means)",
					flaw.Quote(key), l.meant)
			}
		}
	}
}

// isPlain reports whether a feature has only the properties of a road that is drawn by hand.
func isPlain(f *geodata.Feature) bool {
	plain := []string{"id", "fid", "name", "oneway", "junction", "maxspeed", "lanes", "capacity"}
	for key := range f.Properties {
		if !slices.Contains(plain, key) {
			return false
		}
	}
	return true
}

// featureTags returns the properties of a feature under the keys of OpenStreetMap.
func featureTags(f *geodata.Feature) tags {
	return func(key string) string {
		if key == "highway" && isFerry(f.Tag("route")) {
			return f.Tag("route")
		} else if key == "highway" {
			return classOf(single(first(f.Tag, "highway", "fclass")))
		}
		return single(f.Tag(key))
	}
}
