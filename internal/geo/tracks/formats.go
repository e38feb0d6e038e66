package tracks

import (
	"encoding/xml"
	"fmt"
	"html"
	"strings"

	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

// geoJSON prints a FeatureCollection of LineStrings whose positions have the Unix time as a fourth
// number, which is what the trip layer of kepler.gl reads.
type geoJSON struct{ *document }

func (d geoJSON) begin() { d.printf(`{"type":"FeatureCollection","features":[`) }
func (d geoJSON) end()   { d.printf("\n]}\n") }

func (d geoJSON) part(p *part) {
	if d.parts > 0 {
		d.printf(",")
	}
	d.printf("\n"+`{"type":"Feature","properties":{%s`, d.properties(p))
	at := p.points[0].pos
	if p.stands() {
		// A line without length is not drawn. From these two, kepler.gl makes a layer of points.
		d.printf(`,"longitude":%s,"latitude":%s`, appendRounded(nil, at.X, d.perDegree), appendRounded(nil, at.Y, d.perDegree))
	}
	d.printf(`},"geometry":{"type":"LineString","coordinates":[`)
	for i := range max(len(p.points), 2) { // a LineString needs two positions
		q, b := &p.points[min(i, len(p.points)-1)], d.AvailableBuffer()
		if i > 0 {
			b = append(b, ',')
		}
		b = append(d.appendPosition(append(b, '['), q, ','), ',')
		d.put(append(appendSeconds(b, d.unixMs(q.ms)), ']'))
	}
	d.printf("]}}")
}

// czml prints a packet for each part: with one packet for an entity, Cesium would draw its path
// across the gaps. It has no descriptions, which are HTML.
type czml struct{ *document }

func (d czml) begin() {
	// The whole run plays in about two minutes, but no slower than real time.
	d.printf("[\n"+`{"id":"document","version":"1.0","name":%s,"clock":{"interval":"%s/%s","currentTime":"%[2]s","multiplier":%[4]d}}`,
		quoted(d.title()), d.date(0), d.date(d.endMs), max(1, d.endMs/120_000))
}

func (d czml) end() { d.printf("\n]\n") }

func (d czml) part(p *part) {
	r, g, b := d.colourOf(p)
	rgba := fmt.Sprintf(`{"rgba":[%d,%d,%d,255]}`, r, g, b)
	first, last := p.points[0].ms, p.points[len(p.points)-1].ms
	d.printf(",\n"+`{"id":%s,"name":%s,"availability":"%s/%s","properties":{%s},"point":{"pixelSize":7,"color":%s}`,
		quoted(fmt.Sprintf("%s/%d", d.id(p), p.number)), quoted(d.name(p)), d.date(first), d.date(last), d.properties(p), rgba)
	if p.label != "" {
		d.printf(`,"label":{"text":%s,"font":"12px sans-serif","horizontalOrigin":"LEFT","pixelOffset":{"cartesian2":[8,0]},`+
			`"distanceDisplayCondition":{"distanceDisplayCondition":[0,300000]}}`, quoted(p.label))
	}
	if p.stands() {
		d.printf(`,"position":{"cartographicDegrees":[%s]}}`, d.appendPosition(nil, &p.points[0], ','))
		return
	}
	d.printf(`,"path":{"leadTime":0,"trailTime":%s,"material":{"solidColor":{"color":%s}}}`, appendSeconds(nil, d.endMs/10), rgba)
	// Without HOLD, rounding may leave the end of the availability without a position.
	d.printf(`,"position":{"epoch":"%s","interpolationAlgorithm":"LINEAR","forwardExtrapolationType":"HOLD","cartographicDegrees":[`, d.date(first))
	for i := range p.points {
		q, b := &p.points[i], d.AvailableBuffer()
		if i > 0 {
			b = append(b, ',')
		}
		d.put(d.appendPosition(append(appendSeconds(b, q.ms-first), ','), q, ','))
	}
	d.printf("]}}")
}

// kml prints a folder for each kind or swarm, with a gx:Track for each part.
type kml struct{ *document }

func (d kml) begin() {
	d.printf(xml.Header+`<kml xmlns="http://www.opengis.net/kml/2.2" xmlns:gx="http://www.google.com/kml/ext/2.2">`+
		"\n<Document><name>%s</name>\n", xmlText(d.title()))
	for kind, tracked := range d.prog.Tracks.Kinds {
		if tracked && !d.sided {
			d.style(fmt.Sprint("kind", kind), uint16(kind))
		}
	}
	for _, colour := range sim.Colours() {
		if d.sided {
			d.style(colour, 0)
		}
	}
	for kind := range picture.Categories {
		if d.agents.Any() {
			r, g, b := agentColour(kind)
			d.colouredStyle(fmt.Sprint("agent", kind), r, g, b)
		}
	}
}

// style defines that of a kind or, if the model has sides, of the colour that id names.
func (d kml) style(id string, kind uint16) {
	r, g, b := d.colour(kind, id)
	d.colouredStyle(id, r, g, b)
}

func (d kml) colouredStyle(id string, r, g, b uint8) {
	// The default balloon would show the name as HTML.
	d.printf(`<Style id="%s"><IconStyle><color>ff%02[4]x%02[3]x%02[2]x</color></IconStyle>`+
		`<LineStyle><color>ff%02[4]x%02[3]x%02[2]x</color><width>2</width></LineStyle>`+
		"<BalloonStyle><text>$[description]</text></BalloonStyle></Style>\n", id, r, g, b)
}

func (d kml) end() {
	d.closeFolder()
	d.printf("</Document>\n</kml>\n")
}

func (d kml) closeFolder() {
	if d.parts > 0 {
		d.printf("</Folder>\n")
	}
}

func (d kml) part(p *part) {
	kind := d.kindName(p)
	if d.parts == 0 || d.kind != p.kind {
		d.closeFolder()
		d.printf("<Folder><name>%s</name>\n", xmlText(d.prog.Kinds[p.kind].Name))
	}
	description := fmt.Sprintf("%s<br/>entity %s of kind %s", htmlText(d.name(p)), htmlText(d.id(p)), htmlText(kind))
	style := fmt.Sprint("kind", p.kind)
	properties := [][2]string{{"entity", d.id(p)}, {"kind", kind}, {"label", p.label}, {"part", fmt.Sprint(p.number)}}
	if d.sided {
		style = p.side.Colour
		properties = append(properties, [2]string{"side", d.sideName(p)})
	}
	if d.isAgent(p) {
		style = fmt.Sprint("agent", int(p.side.Value)%picture.Categories)
	}
	d.printf("<Placemark><name>%s</name><description>%s</description><styleUrl>#%s</styleUrl><ExtendedData>",
		xmlText(d.name(p)), xmlText(description), style)
	for _, data := range properties {
		d.printf(`<Data name="%s"><value>%s</value></Data>`, data[0], xmlText(data[1]))
	}
	mode := "absolute"
	if p.grounded() {
		mode = "clampToGround" // or the terrain would cover it
	}
	d.printf("</ExtendedData><gx:Track><altitudeMode>%s</altitudeMode>", mode)
	for i := range p.points {
		d.put(append(d.appendDate(append(d.AvailableBuffer(), "<when>"...), p.points[i].ms), "</when>"...))
	}
	for i := range p.points {
		d.put(append(d.appendPosition(append(d.AvailableBuffer(), "<gx:coord>"...), &p.points[i], ' '), "</gx:coord>"...))
	}
	d.printf("</gx:Track></Placemark>\n")
}

// xmlText escapes text, and replaces the characters that XML cannot hold.
func xmlText(text string) string {
	var b strings.Builder
	_ = xml.EscapeText(&b, []byte(text)) // a Builder never fails
	return b.String()
}

// htmlText escapes text for a balloon, in which $[...] stands for a field.
func htmlText(text string) string { return strings.ReplaceAll(html.EscapeString(text), "$", "&#36;") }
