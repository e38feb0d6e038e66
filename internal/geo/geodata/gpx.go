package geodata

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// gpxPoint is a waypoint, or a point of a route or track.
type gpxPoint struct {
	Lat  string `xml:"lat,attr"`
	Lon  string `xml:"lon,attr"`
	Ele  string `xml:"ele"`
	Time string `xml:"time"`
	Name string `xml:"name"`
}

// gpxReader reads GPX 1.0 and 1.1. It skips extensions and metadata.
type gpxReader struct {
	*xml.Decoder
	file *File
	// odd counts the points of tracks that cannot be read.
	odd *tally
}

func (f *File) readGPX(text []byte) *Problem {
	f.system = crs.Coded(4326)
	r := gpxReader{xml.NewDecoder(bytes.NewReader(text)), f, &tally{}}
	// The text is UTF-8 by now, whatever its declaration says.
	r.CharsetReader = func(_ string, input io.Reader) (io.Reader, error) { return input, nil }
	r.Entity = xml.HTMLEntity
	err := r.children(func(root xml.StartElement) error {
		if root.Name.Local != "gpx" {
			return problemf(r.line(), convertHelp, "the file is XML with root element %s, not GPX", flaw.Quote(root.Name.Local))
		}
		return r.children(r.feature)
	})
	if err == io.EOF {
		return r.reportOdd()
	}
	if p, ok := errors.AsType[*Problem](err); ok {
		return p
	}
	reason := err.Error()
	if syntax, ok := errors.AsType[*xml.SyntaxError](err); ok {
		reason = syntax.Msg
	}
	return problemf(r.line(), "correct it, or export the file again", "this is not XML: %s", flaw.Quote(reason))
}

// reportOdd warns of the points that cannot be read, or refuses the file if they are the most.
func (r gpxReader) reportOdd() *Problem {
	good := 0
	for i := range r.file.Features {
		good += len(slices.Concat(r.file.Features[i].Times...))
	}
	if r.odd.count > good {
		return r.odd.first
	} else if r.odd.count > 0 {
		r.odd.first.Text += ", so the point is not used"
	}
	r.file.Warnings = r.odd.appendTo(r.file.Warnings)
	return nil
}

func (r gpxReader) line() int {
	line, _ := r.InputPos()
	return line
}

// children calls read for each element within the current one. read must consume its element.
// Outside all elements, children ends with io.EOF.
func (r gpxReader) children(read func(xml.StartElement) error) error {
	for {
		token, err := r.Token()
		if err != nil {
			return err
		}
		switch t := token.(type) {
		case xml.StartElement:
			if err := read(t); err != nil {
				return err
			}
		case xml.EndElement:
			return nil
		}
	}
}

func (r gpxReader) feature(e xml.StartElement) (err error) {
	f := Feature{Number: len(r.file.Features) + 1, Line: r.line()}
	switch e.Name.Local {
	case "wpt":
		var s segment
		err = r.point(e, &s)
		f.Points, f.Name = s.points, s.name
	case "rte", "trk":
		err = r.path(&f)
	default:
		return r.Skip()
	}
	f.HasAltitude = fillElevations(append([][]sim.Vec{f.Points}, f.Lines...))
	r.file.Features = append(r.file.Features, f)
	return err
}

// path reads the content of a route or a track.
func (r gpxReader) path(f *Feature) error {
	var route segment
	err := r.children(func(e xml.StartElement) error {
		switch e.Name.Local {
		case "name":
			return r.DecodeElement(&f.Name, &e)
		case "rtept":
			return r.point(e, &route)
		case "trkseg":
			return r.trackSegment(f)
		}
		return r.Skip()
	})
	f.Name = strings.TrimSpace(f.Name)
	switch {
	case err != nil || len(route.points) == 0:
		return err
	case len(f.Lines) > 0:
		return f.Problemf("put rtept into rte, and trkseg into trk", "it is both a route and a track")
	case len(route.points) == 1:
		f.Points = route.points
	default:
		f.Lines = [][]sim.Vec{route.points}
	}
	return nil
}

func (r gpxReader) trackSegment(f *Feature) error {
	var s segment
	err := r.children(func(e xml.StartElement) error {
		if e.Name.Local != "trkpt" {
			return r.Skip()
		}
		err := r.point(e, &s)
		if p, ok := errors.AsType[*Problem](err); ok {
			r.odd.note(p)
			return nil
		}
		return err
	})
	if len(s.points) > 0 {
		f.Lines, f.Times = append(f.Lines, s.points), append(f.Times, s.times)
	}
	return err
}

// fillElevations gives a point without an elevation that of the point before it or, at the start,
// the first that follows. It reports whether there is any.
func fillElevations(lists [][]sim.Vec) bool {
	var heights []*float64
	for _, list := range lists {
		for i := range list {
			heights = append(heights, &list[i].Z)
		}
	}
	return fillAltitudes(heights)
}

// segment collects points. The altitude of one without an elevation is NaN.
type segment struct {
	points []sim.Vec
	times  []time.Time
	// name is that of the last point.
	name string
}

func (r gpxReader) point(e xml.StartElement, to *segment) error {
	line := r.line()
	var p gpxPoint
	if err := r.DecodeElement(&p, &e); err != nil {
		return err
	}
	lon, lonErr := strconv.ParseFloat(strings.TrimSpace(p.Lon), 64)
	lat, latErr := strconv.ParseFloat(strings.TrimSpace(p.Lat), 64)
	if lonErr != nil || latErr != nil {
		return problemf(line, `expected degrees, as in lat="47.4" lon="8.5"`, "the point is at lat=%s lon=%s", flaw.Quote(p.Lat), flaw.Quote(p.Lon))
	}
	ele, err := strconv.ParseFloat(cmp.Or(strings.TrimSpace(p.Ele), "NaN"), 64)
	if err != nil {
		return problemf(line, "expected metres, as in <ele>412.5</ele>", "%s is not a valid elevation", flaw.Quote(p.Ele))
	}
	at := sim.Vec{X: lon, Y: lat, Z: ele}
	if text, _ := Misplaced(atKnownAltitude(at), true); text != "" {
		return problemf(line, "expected lat from -90 to 90, lon from -180 to 180, and ele in metres", "%s", text)
	}
	when, _, ok := quantity.ParseDate(strings.TrimSpace(p.Time))
	if !ok && strings.TrimSpace(p.Time) != "" {
		return problemf(line, "expected a time such as 2024-01-31T06:00:00Z", "%s is not a valid time", flaw.Quote(p.Time))
	}
	to.points = append(to.points, at)
	to.times = append(to.times, when.UTC())
	to.name = strings.TrimSpace(p.Name)
	return nil
}
