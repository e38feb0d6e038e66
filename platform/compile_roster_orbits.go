package platform

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/geo/orbit"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// orbits reports whether the template has the part that moves satellites.
func (t *template) orbits() bool {
	return slices.ContainsFunc(t.slots, func(s *Slot) bool { return s.part.Name == "orbiter" })
}

// startDate returns the date at time 0. If the scenario has no start yet, the midnight before the
// given date becomes the start.
func (ros *roster) startDate(date time.Time) (start time.Time, assumed bool) {
	since, assumed := ros.doc.Since(date)
	return date.Add(-since), assumed
}

// readElements makes a platform of each satellite in a file or text of two-line elements.
func (ros *roster) readElements(b *batch) {
	b.exclude("elements", "walker", "tracks", "table", "count", "at", "in")
	node := ros.source.resolved(b.node.Get("elements"))
	file := readElementsAt(node)
	if file == nil {
		return
	}
	for _, text := range file.Warnings {
		node.Warn(warning.DoubtfulValue, "", "%s", text)
	}
	if file.Refusal != "" {
		node.Warn(warning.Refused, "", "%s", file.Refusal)
	}
	start, assumed := ros.startDate(slices.MaxFunc(file.Sets,
		func(a, b orbit.Elements) int { return a.Epoch.Compare(b.Epoch) }).Epoch)
	if assumed {
		node.Warn(warning.AssumedTime, "set start in the scenario to the date at time 0",
			"the run starts on the day of the latest epoch, at %s UTC", start.Format(time.DateTime))
	}
	var flights []orbit.Flight
	for _, h := range file.Histories() {
		flights = append(flights, h.Flight(start))
	}
	if name := b.node.Get("name"); name.Written() && len(flights) == 1 {
		flights[0].First.Name = ros.source.resolved(name).Text()
	} else if name.Written() {
		name.Errorf("remove it; their names come from the elements",
			"there are %d satellites, which cannot share one name", len(flights))
	}
	hasHistory := func(f orbit.Flight) bool { return !f.FollowsOneSet() || f.Begins.After(start) }
	kept := ros.keepInOrbit(node, flights, start)
	ros.compiler.usesIf(len(kept) < len(flights) || slices.ContainsFunc(kept, hasHistory) ||
		file.HasSplitEpochs, feature.OrbitHistory)
	ros.reviewEpochs(node, flights, start)
	ros.addSatellites(b, kept, start)
}

// keepInOrbit leaves out the satellites that have decayed, by their dates or by SGP4. It refuses
// the elements if the scenario needs such a satellite, and then keeps all so that setup can go on.
func (ros *roster) keepInOrbit(node scenario.Node, all []orbit.Flight, start time.Time) []orbit.Flight {
	var kept, decayed, lost []orbit.Flight
	for _, f := range all {
		if _, err := f.Position(launchOf(f, start)); err == nil {
			kept = append(kept, f)
		} else if hasDecayed(f) {
			decayed = append(decayed, f)
		} else {
			lost = append(lost, f)
		}
	}
	isInRun := func(f orbit.Flight) bool { return launchOf(f, start) < ros.builder.PeekEnd() }
	if !slices.ContainsFunc(kept, isInRun) {
		refuseSatellite(node, all[0], start, "no satellite is in orbit during the run")
		return all
	}
	if f, found := ros.firstAskedFor(slices.Concat(decayed, lost), kept); found {
		refuseSatellite(node, f, start, "the scenario names a satellite that is not in orbit")
		return all
	}
	if len(decayed) > 0 {
		ros.doc.Note("%s: %s has decayed before the start, and is no platform%s",
			node.Path(), nameOfSatellite(decayed[0]), wording.MoreLikeIt(len(decayed)-1))
	}
	if len(lost) > 0 {
		node.Warn(warning.RowsLeftOut, "if it is in orbit then, use elements from that time",
			"satellite %s has no position at the start by SGP4, and is no platform%s",
			nameOfSatellite(lost[0]), wording.MoreLikeIt(len(lost)-1))
	}
	return kept
}

// nameOrText matches what may stand for a platform in a script.
var nameOrText = regexp.MustCompile(`"[^"]*"|'[^']*'|[\pL_][\pL\d_]*`)

// firstAskedFor finds a satellite that is left out, although the scenario has its name and no kept
// satellite does.
func (ros *roster) firstAskedFor(leftOut, kept []orbit.Flight) (orbit.Flight, bool) {
	if len(leftOut) == 0 {
		return orbit.Flight{}, false
	}
	asked := map[string]bool{}
	for _, key := range []string{"params", "templates", "functions", "results"} {
		for _, section := range ros.source.sections(key) {
			for _, text := range section.Words() {
				asked[text] = true
				for _, word := range nameOrText.FindAllString(text, -1) {
					asked[strings.Trim(word, `"'`)] = true
				}
			}
		}
	}
	for _, f := range kept {
		delete(asked, nameOfSatellite(f))
	}
	for _, f := range leftOut {
		if name := nameOfSatellite(f); asked[name] && !ros.names.isPlatform(name) {
			return f, true
		}
	}
	return orbit.Flight{}, false
}

// refuseSatellite explains a problem by a satellite that is not in orbit during the run.
func refuseSatellite(node scenario.Node, f orbit.Flight, start time.Time, problem string) {
	reason := "has no position at the start by SGP4"
	inOrbit := f.First.Epoch
	if hasDecayed(f) {
		lastDay := f.Gone.Add(-time.Nanosecond).Truncate(24 * time.Hour)
		reason = "has decayed on " + lastDay.Format(time.DateOnly)
		if !inOrbit.Before(f.Gone) {
			inOrbit = lastDay
		}
	} else if f.Begins.After(start) {
		reason = "is launched on " + f.Begins.Format(time.DateOnly)
	}
	node.Warn(warning.Refused,
		fmt.Sprintf(`use satellites from the time of the run, or write "start: %s"`, inOrbit.Format(time.RFC3339)),
		"%s: %s %s", problem, nameOfSatellite(f), reason)
}

// reviewEpochs warns of sets that are far from the start, or from the orbit of the set before.
func (ros *roster) reviewEpochs(node scenario.Node, flights []orbit.Flight, start time.Time) {
	const oldestDays = 30
	end := ros.builder.PeekEnd()
	days := func(f orbit.Flight) float64 { return f.First.Epoch.Sub(f.Begins).Abs().Hours() / 24 }
	var oldest orbit.Flight
	var strays []orbit.Stray
	for _, f := range flights {
		if hasDecayed(f) || launchOf(f, start) >= end {
			continue
		}
		if days(f) > days(oldest) {
			oldest = f
		}
		strays = append(strays, f.Strays...)
	}
	if days(oldest) > oldestDays {
		node.Warn(warning.DoubtfulValue,
			"position errors grow by kilometres per day: use elements from that time, or change start",
			"the epoch of satellite %s, %s, is %.0f days from the start", oldest.First.Number,
			oldest.First.Epoch.Format(time.DateOnly), days(oldest))
	}
	strays = slices.DeleteFunc(strays, func(s orbit.Stray) bool { return s.From >= end.Seconds() })
	if len(strays) > 0 {
		node.Warn(warning.RowsLeftOut, "unless it is faulty, add the sets from the time between the two",
			"the set of satellite %s from %s does not continue the orbit of the one before, and is not used%s",
			strays[0].Number, strays[0].Epoch.Format(time.DateTime), wording.MoreLikeIt(len(strays)-1))
	}
}

func hasDecayed(f orbit.Flight) bool { return !f.Gone.IsZero() && !f.Gone.After(f.Begins) }

// launchOf returns the time of the run at which a satellite's platform starts.
func launchOf(f orbit.Flight, start time.Time) sim.Time {
	return min(sim.Time(f.Begins.Sub(start)), sim.Never-1)
}

func nameOfSatellite(f orbit.Flight) string { return cmp.Or(f.First.Name, f.First.Number) }

// readElementsAt returns nil after a problem.
func readElementsAt(node scenario.Node) *orbit.File {
	text := strings.Join(node.Words(), "\n")
	if node.IsMapping() || !orbit.IsInline(text) {
		file, _ := scenario.ReadFile(node, orbit.Read)
		return file
	}
	file, err := orbit.Read([]byte(text))
	if err != nil {
		node.Errorf("", "%v", err)
		return nil
	}
	return file
}

// readWalker makes the platforms of a designed constellation.
func (ros *roster) readWalker(b *batch) {
	b.exclude("walker", "tracks", "table", "count", "at", "in")
	node := b.node.Get("walker")
	before := ros.doc.Problems()
	keys := &Slot{
		compiler: ros.compiler,
		template: ros.compiler.services,
		at:       node,
		settings: node.Entries(),
		part:     DefineService[orbit.Walker](About{Name: "walker"}, nil),
	}
	c := keys.readSettings().(*orbit.Walker)
	if ros.doc.Problems() > before {
		return
	}
	if c.Satellites%c.Planes != 0 {
		node.Get("satellites").Errorf("it is the total number in all planes",
			"%d satellites cannot be divided evenly among %d planes", c.Satellites, c.Planes)
		return
	}
	start, _ := ros.startDate(time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC))
	name := cmp.Or(ros.source.resolved(b.node.Get("name")).Text(), b.template.name)
	var flights []orbit.Flight
	for _, el := range c.Elements(name, start) {
		flights = append(flights, orbit.History{el}.Flight(start))
	}
	ros.addSatellites(b, flights, start)
}

func (ros *roster) addSatellites(b *batch, flights []orbit.Flight, start time.Time) {
	fleet := *Shared[orbit.Fleet](ros.compiler.common)
	taken := map[string]bool{}
	var launches []sim.Time
	for i, f := range flights {
		public := b.public
		name := nameOfSatellite(f)
		id := ros.world.count + i + 1
		if taken[name] || ros.names.isPlatform(name) {
			name = fmt.Sprintf("%s (%s)", name, cmp.Or(f.First.Number, fmt.Sprint(id)))
		}
		launches = append(launches, launchOf(f, start))
		at, _ := f.Position(launches[i]) // Without one, the orbiter removes it at once.
		public.Name = uint32(ros.names.text(name))
		taken[name] = true
		b.publics = append(b.publics, public)
		b.positions = append(b.positions, at)
		fleet[sim.EntityID(id)] = orbit.Member{
			Satellite: f.Satellite,
			Template:  uint64(b.template.handle),
			Name:      uint64(public.Name),
		}
	}
	if slices.ContainsFunc(launches, func(t sim.Time) bool { return t > 0 }) {
		b.launches = launches
		ros.compiler.defineReplay()
	}
}

// awaitsLaunch reports whether platform i of the batch is a satellite that starts after time 0.
func (b *batch) awaitsLaunch(i int) bool { return b.launches != nil && b.launches[i] > 0 }
