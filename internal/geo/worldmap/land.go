package worldmap

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"math"
	"strconv"
	"strings"
	"sync"

	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/web"
)

// Credit belongs in the caption of a map.
const Credit = "Equal-area map; coasts and borders: Natural Earth."

// Begin returns SVG that draws sea, land and borders in an element that cuts off what is beyond
// the map. "</g>" closes it. name must be unique on a page.
func (m *Map) Begin(name string) (string, error) {
	e, err := readEarth()
	if err != nil {
		return "", err
	}
	sea := fmt.Sprintf("M0 0H%dV%dH0z", Width, m.Height)
	west, east := m.centre.X-180, m.centre.X+180
	if m.global {
		sea = m.path([]sim.Vec{{X: west, Y: 90}, {X: east, Y: 90}, {X: east, Y: -90}, {X: west, Y: -90}, {X: west, Y: 90}}, "z")
	}
	return fmt.Sprintf(`<clipPath id="%s-frame"><rect width="%d" height="%d"/></clipPath>`+
		`<g clip-path="url(#%[1]s-frame)" fill-rule="evenodd" stroke-linejoin="round" stroke-linecap="round">`, name, Width, m.Height) +
		fmt.Sprintf(`<path d="%s" %s/><path d="%s" %s %s/><path d="%s" fill="none" %s/><path d="%[1]s" fill="none" %[5]s/>`+"\n",
			sea, picture.Backdrop.Fill(), m.drawAll(e.Land, m.Area), picture.Paper.Fill(), picture.None.Stroke(),
			m.drawAll(e.Borders, m.Line), picture.Rule.Stroke()), nil
}

// earth has the lines of the live view's map, which web/tools/earth.js makes. Each is x, y, x, y...
// in hundredths of a degree from the point before.
type earth struct{ Land, Borders []line }

type line []int

// UnmarshalJSON reads a list of whole numbers, without the reflection of package json.
func (l *line) UnmarshalJSON(data []byte) error {
	for word := range strings.SplitSeq(strings.Trim(string(data), "[]"), ",") {
		n, err := strconv.Atoi(word)
		if err != nil {
			return err
		}
		*l = append(*l, n)
	}
	return nil
}

// readEarth decodes the lines once for all maps. The caller must not change them.
var readEarth = sync.OnceValues(decodeEarth)

func decodeEarth() (e earth, err error) {
	data, err := fs.ReadFile(web.Files(), "assets/earth.json")
	if err == nil {
		err = json.Unmarshal(data, &e)
	}
	if err != nil {
		return e, fmt.Errorf("reading the built-in coasts: %w", err)
	}
	return e, nil
}

func (m *Map) drawAll(lines []line, draw func([]sim.Vec) string) string {
	var b strings.Builder
	for _, l := range lines {
		if places := m.withoutFarDetail(l.places()); len(places) > 1 {
			b.WriteString(draw(places))
		}
	}
	return b.String()
}

func (l line) places() []sim.Vec {
	places := make([]sim.Vec, 0, len(l)/2)
	x, y := 0, 0
	for i := 0; i+1 < len(l); i += 2 {
		x += l[i]
		y += l[i+1]
		// The points at the pole are no coast: they close Antarctica on a flat map.
		if y > -8990 {
			places = append(places, sim.Vec{X: float64(x) / 100, Y: float64(y) / 100})
		}
	}
	return places
}

// withoutFarDetail thins a line where it runs north or south of the map, and returns nil if all of
// it does. Projecting the whole earth would take longer than a short run. It overwrites places.
func (m *Map) withoutFarDetail(places []sim.Vec) []sim.Vec {
	// Up to a radian, the chord is within a twentieth of the arc.
	reach := 1.05 * m.reach / degree
	if m.global || math.Abs(m.centre.Y)+reach > 57 { // a ring around a pole encloses other latitudes
		return places
	}
	// side is -1 south of the map, 1 north of it, and otherwise 0.
	side := func(p sim.Vec) int { return int(max(-1, min((p.Y-m.centre.Y)/reach, 1))) }
	const farStride = 32
	kept := places[:min(len(places), 1)]
	isOffMap := true
	for i := 1; i < len(places); i++ {
		here := side(places[i])
		staysFar := here != 0 && here == side(kept[len(kept)-1])
		isOffMap = isOffMap && staysFar
		isNeeded := i == len(places)-1 || i%farStride == 0 || side(places[i+1]) != here
		if !staysFar || isNeeded {
			kept = append(kept, places[i])
		}
	}
	if isOffMap {
		return nil
	}
	return kept
}
