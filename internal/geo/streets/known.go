package streets

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode"

	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/formats/sidefiles"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/sim"
)

// This file reads a table of links in a known format; see knownFormat.

// knownReader reads one network.
type knownReader struct {
	*builder
	format *knownFormat
	// tables holds the links and the tables beside them, by their names in GMNS.
	tables        map[string][]byte
	links, config *sheet
	// ends holds the junctions of each row, and shapes its line. shapes is nil without positions.
	ends   [][2]int32
	shapes [][]sim.Vec
	// The arrays have a list for each direction, with a number or NaN for each row.
	lengths                                  []float64
	speeds, times, lanes, perLane, wholeLink [2][]float64
	// rowOf holds the row of each link.
	rowOf []int
}

// IsKnown reports whether a table is still in a known format once it is translated. A mapping may
// turn it into a plain table.
func IsKnown(data []byte, t Translation) bool {
	if tables, _ := sidefiles.UnpackGMNS(data); tables != nil {
		data = tables[sidefiles.Links]
	}
	text, _ := decode(data)
	s, _ := openSheet(text, t)
	return formatWith(s.headings) != nil
}

// ReadKnown reads a file in the format Known. places may be nil. The network is only a guess if it
// has questions.
func (o Options) ReadKnown(data []byte, places *Places, t Translation) (*Network, error) {
	tables, err := sidefiles.UnpackGMNS(data)
	if err != nil {
		return nil, problemf(0, "", "%v", err)
	} else if tables == nil {
		tables = map[string][]byte{sidefiles.Links: data}
	}
	if places == nil && tables["node"] != nil {
		if places, err = ReadKnownPlaces(tables["node"]); err != nil {
			return nil, err
		}
	}
	return o.build(func(b *builder) error {
		r := &knownReader{builder: b, tables: tables}
		r.links = readSheet("", tables[sidefiles.Links], t)
		r.config = r.side("config")
		r.format = formatWith(r.links.headings)
		if err := cmp.Or(r.links.err, r.config.err); err != nil {
			return err
		} else if r.format == nil {
			return problemf(0, "expected the headings from_node_id and to_node_id", "the table of links is not GMNS")
		}
		b.formatName = r.format.name
		return r.read(places)
	})
}

func (r *knownReader) side(table string) *sheet {
	return readSheet(table+".csv", r.tables[table], Translation{})
}

func (r *knownReader) read(places *Places) error {
	r.readColumns()
	r.askAboutUnread()
	ways := r.readWays()
	isOpen, err := r.readUses()
	if err := cmp.Or(r.links.err, err, r.readShapes(places)); err != nil {
		return err
	}
	units, err := r.settleUnits(isOpen)
	if err != nil {
		return err
	}
	r.settleCapacities(isOpen)
	r.addLinks(ways, isOpen, units, places)
	if r.links.err != nil {
		return r.links.err
	}
	if r.shapes == nil && len(r.Links) > 0 {
		r.arrange()
	}
	r.straighten()
	if err := r.connect(); err != nil {
		return err
	}
	r.closeCentroids(places)
	if err := r.warnOfUnread(); err != nil {
		return err
	}
	r.zones = places.zones()
	return r.keepLargest(false)
}

func (r *knownReader) readColumns() {
	s, f := r.links, r.format
	junction := r.addJunctions()
	from, to := s.find(f.from), s.find(f.to)
	for row := range s.rows {
		if from.id(row) == "" || to.id(row) == "" {
			s.fail(s.lines[row], "fill it in, or remove the row", "the link lacks one of its nodes")
		}
		r.ends = append(r.ends, [2]int32{junction(from.id(row)), junction(to.id(row))})
	}
	both := func(headings string) [2][]float64 {
		columns := s.findBoth(headings)
		along := columns[0].amounts()
		if columns[0] == columns[1] {
			return [2][]float64{along, along}
		}
		return [2][]float64{along, columns[1].amounts()}
	}
	r.lengths = s.find(f.length).amounts()
	r.speeds, r.times = both(f.speed), both(f.time)
	r.perLane, r.wholeLink = both(f.laneCapacity), both(f.capacity)
	r.lanes = both("lanes number_of_lanes")
}

// askAboutUnread asks about the columns that seem to hold what would otherwise be a default.
func (r *knownReader) askAboutUnread() {
	lacks := func(lists ...[2][]float64) bool {
		return !slices.ContainsFunc(lists, func(both [2][]float64) bool {
			return slices.ContainsFunc(slices.Concat(both[:]...), func(x float64) bool { return x > 0 })
		})
	}
	if r.Profile != Cars {
		return
	}
	if r.format.speed != "" && lacks(r.speeds, r.times) {
		r.askAboutColumns(evidence.SpeedLimit, r.format.speed, " ("+unitToFillIn+")", "")
	}
	if !r.IgnoresCapacity && lacks(r.lanes) {
		r.askAboutColumns(evidence.Lanes, "lanes", "", "lanes are those of one direction; ")
	}
	if !r.IgnoresCapacity && r.format.capacity != "" && lacks(r.perLane, r.wholeLink) {
		r.askAboutColumns(evidence.Capacity, "capacity", "", "capacities are in vehicles per hour; ")
	}
}

// askAboutColumns proposes a heading, with a unit, for the columns about a topic.
func (r *knownReader) askAboutColumns(topic evidence.Topic, heading, unit, hint string) {
	found := evidence.ToRead(evidence.Roads().Find(topic, r.links.unmapped()))
	if len(found) == 0 {
		return
	}
	q := Question{
		Text:   fmt.Sprintf("the column %s seems to give %s, but is not read", flaw.Quote(found[0].Name), topic),
		Help:   hint + "list a column that means something else under ignore instead",
		inFile: hint + "remove the column, or give it the heading " + heading + evidence.WayOf(found[0]) + unit,
	}
	for _, c := range found {
		q.Answers = append(q.Answers, []string{"headings", c.Name, heading + evidence.WayOf(c) + unit})
	}
	r.ask(q)
}

// readWays returns the directions in which each row leads.
func (r *knownReader) readWays() []way {
	s := r.links
	listing := evidence.Listing{Rows: len(s.rows)} // The format says what its codes mean.
	stated := s.find("directed")
	if r.format.name != gmns {
		stated = s.find("direction")
	}
	ways := make([]way, len(s.rows))
	if stated.exists() {
		ways = r.waysIn(s.headings[stated.at], listing, stated.text)
	}
	// In GMNS, dir_flag is about the order of a shape's points, and 0 may also mean "undirected".
	flag, pairs := s.find("dir_flag"), newPairing(len(r.Junctions), r.ends)
	isByDirection := pairs.listing(func(_, _ int) bool { return false }).IsByDirection()
	unclear := 0
	for row := range ways {
		if ways[row] != unstated() {
			continue
		}
		code := flag.id(row)
		isSigned := code == "1" || code == "-1"
		isAlone := !pairs.hasReverse(row, nil)
		ways[row] = way{true, r.OneWay == "false" && !isSigned && isAlone}
		if isAlone && code != "" && (!isSigned || (code == "-1" && !isByDirection)) {
			unclear++
		}
	}
	if unclear > 0 && r.OneWay == "" {
		r.askIfOneWay(fmt.Sprintf("in %s, directed is empty and dir_flag is not 1, which may mean "+
			"a one-way link from from_node_id, or another direction", wording.Counted(unclear, "row")))
	}
	return ways
}

// classOfFacility returns a kind of road as a class of OpenStreetMap, or "" if it is unknown.
func classOfFacility(kind string) string {
	if isRoadClass(kind) {
		return classOf(kind)
	}
	return evidence.FacilityClass(kind)
}

// readUses reports for each row whether the profile may use it.
func (r *knownReader) readUses() (isOpen []bool, _ error) {
	s, groups := r.links, r.side("use_group")
	members := map[string]string{}
	names, lists := groups.find("use_group"), groups.find("uses")
	for row := range groups.rows {
		members[strings.ToLower(names.text(row))] = lists.text(row)
	}
	uses, kind := s.find(r.format.uses), s.find(r.format.class)
	q := Question{
		Help:   "write the uses of such links as auto, bike, walk, all or none, with commas between several",
		inFile: "write the uses of such links as auto, bike, walk, all or none",
	}
	answers := map[[2]string]bool{}
	for row := range s.rows {
		key := [2]string{uses.text(row), ""}
		if key[0] == "" {
			key[1] = kind.text(row)
		}
		if _, isAnswered := answers[key]; !isAnswered {
			users, isClear := r.usersOf(key[0], members)
			if key[0] == "" {
				_, _, users = class(classOfFacility(key[1]))
			}
			answers[key] = strings.Contains(users, r.Profile)
			isInDoubt := !answers[key] && !isClear
			answers[key] = answers[key] || isInDoubt // Otherwise an error could hide the question.
			if isInDoubt && len(q.Answers) < maxListed {
				q.Text = cmp.Or(q.Text, fmt.Sprintf("it is not known whether %s %s includes %s",
					s.written[uses.at], flaw.Quote(key[0]), r.Profile))
				q.Answers = append(q.Answers, []string{"values", s.written[uses.at], key[0], toFillIn})
			}
		}
		isOpen = append(isOpen, answers[key])
	}
	if q.Answers != nil {
		r.ask(q)
	}
	return isOpen, groups.err
}

// usersOf returns the profiles that a list of uses names. groups holds the lists that words stand for.
func (r *knownReader) usersOf(list string, groups map[string]string) (users string, isClear bool) {
	const mostWords = 64
	split := func(list string) []string {
		return strings.FieldsFunc(strings.ToLower(list), func(c rune) bool {
			return unicode.IsSpace(c) || strings.ContainsRune(`,;|[]'"`, c)
		})
	}
	words := split(list)
	isClear = true
	for i := 0; i < min(len(words), mostWords); i++ {
		meant, isKnown := evidence.Users(words[i])
		switch {
		case isKnown:
			users += meant
		case groups[words[i]] != "":
			words = append(words, split(groups[words[i]])...)
		case r.format.usesAreLetters && len(words[i]) > 1:
			words = append(words, strings.Split(words[i], "")...)
		default:
			isClear = false
		}
	}
	return users, isClear && len(words) <= mostWords
}

// settleCapacities leaves the capacity of each row in wholeLink.
func (r *knownReader) settleCapacities(isOpen []bool) {
	isPerLane := r.links.findBoth(r.format.laneCapacity)[0].exists()
	given := r.wholeLink
	if isPerLane {
		given = r.perLane
	}
	factor := cmp.Or(r.Units.CapacityFactor, 1)
	kind := r.links.find(r.format.class)
	var capacities evidence.Capacities
	for row := range isOpen {
		if isOpen[row] {
			capacities.AddOfKind(kind.text(row), given[0][row]*factor, r.lanes[0][row])
		}
	}
	if isPerLane && r.Units.CapacityPer == "" && capacities.ArePerLink() && !r.links.find("lane_capacity").exists() {
		isPerLane = false // as osm2gmns 1.0 writes them
		r.notef("the capacities grow with the lanes, and are read as those of all lanes together")
	} else if r.format.name == gmns && capacities.ExceedLanes() && r.Units.CapacityFactor == 0 &&
		r.Profile == Cars && !r.IgnoresCapacity {
		r.warnf("in the roads service, set capacity_factor to a conversion factor, or to 1",
			"the capacities are more than lanes carry in an hour, but are read as vehicles per hour")
	}
	if r.Units.CapacityPer != "" {
		isPerLane = r.Units.CapacityPer == "lane"
	}
	for side := range given {
		whole := slices.Clone(r.wholeLink[side])
		for row, x := range given[side] {
			if isPerLane {
				x *= known(r.lanes[side][row], 1)
			}
			whole[row] = known(x, whole[row]) * factor
		}
		r.wholeLink[side] = whole
	}
}

func (r *knownReader) addLinks(ways []way, isOpen []bool, units knownUnits, places *Places) {
	s := r.links
	name, kind := s.find("name"), s.find(r.format.class)
	b, power := s.find(r.format.b), s.find(r.format.power)
	toll := s.find("toll")
	classes := map[string]string{}
	skipped := 0
	for row := range s.rows {
		if !isOpen[row] {
			skipped++
			continue
		}
		if _, isFound := classes[kind.text(row)]; !isFound {
			classes[kind.text(row)] = classOfFacility(kind.text(row))
		}
		for side, leads := range ways[row] {
			if !leads {
				continue
			}
			l := r.linkOf(row, side, classes[kind.text(row)], units)
			if l.Capacity == 0 {
				r.losses.closed++
				continue
			}
			l.Name = name.text(row)
			l.B, l.Power = max(known(b.number(row), usualB), 0), max(known(power.number(row), usualPower), 0)
			l.Toll = known(toll.number(row), 0)
			l.Signal = places != nil && places.lit[r.Junctions[l.To].Name]
			r.Links = append(r.Links, l)
			r.rowOf = append(r.rowOf, row)
		}
	}
	if skipped > 0 {
		r.notef("skipped %s, which are not roads for %s", wording.Counted(skipped, "row"), r.Profile)
	}
}

// linkOf returns one direction of a row, with its measures. Its Capacity is 0 if it is closed.
func (r *knownReader) linkOf(row, side int, highway string, units knownUnits) Link {
	l := Link{From: r.ends[row][side], To: r.ends[row][1-side], Length: r.lengths[row] * units.length}
	if r.shapes != nil {
		l.Shape = slices.Clone(r.shapes[row])
		if side == 1 {
			slices.Reverse(l.Shape)
		}
		l.measured = math.IsNaN(l.Length)
		l.Length = known(l.Length, r.length(l.Shape...))
	}
	classSpeed, classCapacity, _ := class(highway)
	if classSpeed == 0 {
		classSpeed, classCapacity, _ = class("")
	}
	speed, time := r.speeds[side][row]*units.speed, r.times[side][row]*units.time
	hasTime := time > 0 || (time == 0 && !(speed > 0))
	l.noSpeed = math.IsNaN(speed) && !hasTime && highway == "" && r.Profile == Cars
	speed = known(speed, classSpeed*kmh)
	if math.IsNaN(l.Length) && !hasTime {
		r.links.fail(r.links.lines[row], "give it a length, or specify a node table", "the link has no length and no time")
	}
	l.Length = known(l.Length, known(time*speed, 0))
	lanes, capacity := r.lanes[side][row], r.wholeLink[side][row]/hour
	switch r.Profile {
	case Bicycles:
		speed, hasTime = min(cmp.Or(speed, usualSpeed), 15*kmh), false
		lanes, capacity = 1, laneCapacity
	case Walking:
		speed, hasTime = 5*kmh, false
		lanes, capacity = 1, laneCapacity
	}
	if lanes == 0 || capacity < 1e-9 || (speed == 0 && !hasTime) {
		return Link{}
	}
	l.Lanes = min(max(known(lanes, known(lanesFor(capacity), 1)), 1), 1e6)
	l.Capacity = known(capacity, l.Lanes*classCapacity/hour)
	l.FreeTime = l.Length / max(speed, 1e-3)
	if hasTime {
		l.FreeTime = time
	}
	return l
}

// warnOfUnread warns of the tables beside the links that would change routes.
func (r *knownReader) warnOfUnread() error {
	const help = "enter what matters under changes, or in the links that a run writes; then move the table elsewhere"
	movements, times := r.side("movement"), r.side("link_tod")
	if len(times.rows) > 0 {
		r.warnf(help, "link_tod.csv changes links by the time of day, but is not read")
	}
	in, out := movements.find("ib_link_id"), movements.find("ob_link_id")
	node := movements.find("node_id")
	isListed, hasList := map[[2]string]bool{}, map[string]bool{}
	for row := range movements.rows {
		isListed[[2]string{in.id(row), out.id(row)}] = true
		hasList[node.id(row)] = true
	}
	id, unlisted := r.links.find("link_id"), 0
	for i, l := range r.Links {
		for _, next := range l.Next {
			turn := [2]string{id.id(r.rowOf[i]), id.id(r.rowOf[next])}
			if hasList[r.Junctions[l.To].Name] && !isListed[turn] && r.Links[next].To != l.From {
				unlisted++
			}
		}
	}
	if unlisted > 0 && r.Profile == Cars {
		r.warnf(help, "movement.csv is not read, so routes may take %s that it does not list",
			wording.Counted(unlisted, "turn"))
	}
	return cmp.Or(movements.err, times.err)
}
