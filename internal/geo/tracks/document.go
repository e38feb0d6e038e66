package tracks

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

// format prints one kind of file. The parts arrive in the order of kinds.
type format interface {
	begin()
	part(p *part)
	end()
}

// document is a file being written. Its bufio.Writer keeps the first error.
type document struct {
	*bufio.Writer
	format format
	prog   *sim.Program
	agents agents.Set
	endMs  int64
	// sided is set if the model has sides.
	sided bool
	// parts counts the parts before the current one, and kind is that of the last of them.
	parts int
	kind  uint16
	// perDegree and perMetre are the powers of ten to which the current part is rounded.
	perDegree, perMetre float64
}

func (d *document) add(p *part) error {
	highest := 0.0
	for i := range p.points {
		highest = max(highest, p.points[i].pos.Z)
	}
	step := d.prog.Tracks.Tolerance * roundingShare
	d.perDegree = powerOfTen(1e5, degreeLength(highest)/step)
	d.perMetre = powerOfTen(100, 1/step)
	d.format.part(p)
	d.parts, d.kind = d.parts+1, p.kind
	_, err := d.Write(nil)
	return err
}

// powerOfTen multiplies power by ten until it is at least least, or as fine as a longitude can be.
func powerOfTen(power, least float64) float64 {
	for power < min(least, 1e13) {
		power *= 10
	}
	return power
}

func (d *document) printf(format string, args ...any) { _, _ = fmt.Fprintf(d, format, args...) }

// put writes b, which should extend AvailableBuffer.
func (d *document) put(b []byte) { _, _ = d.Write(b) }

// appendPosition appends the longitude, latitude and altitude.
func (d *document) appendPosition(b []byte, p *point, between byte) []byte {
	b = append(appendRounded(b, p.pos.X, d.perDegree), between)
	b = append(appendRounded(b, p.pos.Y, d.perDegree), between)
	return appendRounded(b, p.pos.Z, d.perMetre)
}

func appendRounded(b []byte, x, per float64) []byte {
	if x = math.Round(x*per) / per; x == 0 {
		return append(b, '0') // not -0
	}
	return strconv.AppendFloat(b, x, 'f', -1, 64)
}

func appendSeconds(b []byte, ms int64) []byte {
	return strconv.AppendFloat(b, float64(ms)/1000, 'f', -1, 64)
}

func (d *document) unixMs(ms int64) int64 { return d.prog.Tracks.Start.UnixMilli() + ms }

func (d *document) appendDate(b []byte, ms int64) []byte {
	return time.UnixMilli(d.unixMs(ms)).UTC().AppendFormat(b, "2006-01-02T15:04:05.999Z")
}

func (d *document) date(ms int64) []byte { return d.appendDate(nil, ms) }

func (d *document) title() string { return cmp.Or(d.prog.Title, d.prog.Model.Name) }

func (d *document) isAgent(p *part) bool { return d.agents[p.kind] != nil }

func (d *document) kindName(p *part) string {
	if d.isAgent(p) {
		return p.side.Name
	}
	return d.prog.Kinds[p.kind].Name
}

// id returns the ID of an entity, or for an agent the name of its swarm and its ID, as in "birds:17".
func (d *document) id(p *part) string {
	id := strconv.FormatUint(uint64(p.entity), 10)
	if d.isAgent(p) {
		return d.agents[p.kind].Name + ":" + id
	}
	return id
}

func (d *document) sideName(p *part) string {
	if d.isAgent(p) {
		return ""
	}
	return p.side.Name
}

// name returns the label, or else the kind and the ID.
func (d *document) name(p *part) string {
	return cmp.Or(p.label, fmt.Sprintf("%s %d", d.kindName(p), p.entity))
}

// properties returns the members of a JSON object that describe p. The ID is a string, as those of
// spawned entities have more digits than JavaScript keeps.
func (d *document) properties(p *part) string {
	text := fmt.Sprintf(`"entity":%s,"kind":%s,"label":%s,"part":%d`, quoted(d.id(p)), quoted(d.kindName(p)), quoted(p.label), p.number)
	if d.sided {
		text += `,"side":` + string(quoted(d.sideName(p)))
	}
	return text
}

func quoted(text string) []byte {
	b, _ := json.Marshal(text) // never fails for a string
	return b
}

// colour returns the red, green and blue of a kind, from the palette of Okabe and Ito. If the model
// has sides, it returns those of the side's colour in the live view.
func (d *document) colour(kind uint16, side string) (r, g, b uint8) {
	palette := [...]uint32{0xe69f00, 0x56b4e9, 0x009e73, 0xf0e442, 0x0072b2, 0xd55e00, 0xcc79a7}
	c := palette[int(kind)%len(palette)]
	if d.sided {
		named := [...]uint32{0x0072b2, 0xe69f00, 0x009e73, 0xcc79a7, 0x56b4e9, 0xd55e00, 0x8a8f98}
		c = named[slices.Index(sim.Colours(), side)]
	}
	return uint8(c >> 16), uint8(c >> 8), uint8(c)
}

// colourOf is colour for a part. An agent has the colour of its kind in the live view.
func (d *document) colourOf(p *part) (r, g, b uint8) {
	if d.isAgent(p) {
		return agentColour(int(p.side.Value))
	}
	return d.colour(p.kind, p.side.Colour)
}

func agentColour(kind int) (r, g, b uint8) {
	c := picture.Category(kind).Opacity(255)
	return c.R, c.G, c.B
}

func (p *part) stands() bool {
	return !slices.ContainsFunc(p.points, func(q point) bool { return q.pos != p.points[0].pos })
}

func (p *part) grounded() bool {
	return !slices.ContainsFunc(p.points, func(q point) bool { return q.pos.Z != 0 })
}
