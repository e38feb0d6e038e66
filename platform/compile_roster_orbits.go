package platform

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/warning"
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
	start, assumed := ros.startDate(slices.MaxFunc(file.Sets,
		func(a, b orbit.Elements) int { return a.Epoch.Compare(b.Epoch) }).Epoch)
	if assumed {
		node.Warn(warning.AssumedTime, "set start in the scenario to the date at time 0",
			"the run starts on the day of the latest epoch, at %s UTC", start.Format(time.DateTime))
	}
	days := func(el orbit.Elements) float64 { return math.Abs(el.Epoch.Sub(start).Hours()) / 24 }
	var sets []orbit.Elements
	places := map[string]int{}
	for _, el := range file.Sets {
		if i, known := places[el.Number]; !known {
			places[el.Number] = len(sets)
			sets = append(sets, el)
		} else if days(el) < days(sets[i]) {
			sets[i] = el
		}
	}
	if n := len(file.Sets) - len(sets); n > 0 {
		node.Warn(warning.RowsLeftOut,
			"each satellite uses the element set whose epoch is nearest to the start",
			"%d element sets have a duplicate satellite number and are not used", n)
	}
	oldest := slices.MaxFunc(sets, func(a, b orbit.Elements) int { return cmp.Compare(days(a), days(b)) })
	if days(oldest) > 30 {
		node.Warn(warning.DoubtfulValue,
			"position errors grow by kilometres per day: use elements from that time, or change start",
			"the epoch of satellite %s, %s, is %.0f days from the start", oldest.Number,
			oldest.Epoch.Format(time.DateOnly), days(oldest))
	}
	if name := b.node.Get("name"); name.Written() && len(sets) == 1 {
		sets[0].Name = ros.source.resolved(name).Text()
	} else if name.Written() {
		name.Errorf("remove it; their names come from the elements",
			"there are %d satellites, which cannot share one name", len(sets))
	}
	ros.addSatellites(b, sets, start)
}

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
	ros.addSatellites(b,
		c.Elements(cmp.Or(ros.source.resolved(b.node.Get("name")).Text(), b.template.name), start), start)
}

func (ros *roster) addSatellites(b *batch, sets []orbit.Elements, start time.Time) {
	fleet := *Shared[orbit.Fleet](ros.compiler.common)
	taken := map[string]bool{}
	for i, el := range sets {
		public := b.public
		satellite := orbit.New(el, start)
		name := cmp.Or(el.Name, el.Number)
		id := ros.world.count + i + 1
		if taken[name] || ros.names.isPlatform(name) {
			name = fmt.Sprintf("%s (%s)", name, cmp.Or(el.Number, fmt.Sprint(id)))
		}
		at, err := satellite.Position(0)
		if err != nil {
			b.node.Warn(warning.RowsLeftOut, "it is removed immediately",
				"satellite %s has no position at the start: %v", name, err)
		}
		public.Name = uint32(ros.names.text(name))
		taken[name] = true
		b.publics = append(b.publics, public)
		b.positions = append(b.positions, at)
		fleet[sim.EntityID(id)] = orbit.Member{
			Satellite: satellite,
			Template:  uint64(b.template.handle),
			Name:      uint64(public.Name),
		}
	}
}
