package streets

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/formats/sidefiles"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/geo/osm"
	"github.com/simnode/simnode/sim"
)

// Format is the kind of a file of roads or of nodes.
type Format int

const (
	// Table is a file that matches no other format. Package scenario reads such a file, either as
	// Row values or as nodes.
	Table Format = iota
	// Features is a file for geodata.Read.
	Features
	// OSM is OpenStreetMap as PBF or XML.
	OSM
	// OSMnx is a table of edges or of nodes as osmnx writes it.
	OSMnx
	// TNTP is a network or its nodes.
	TNTP
	// Known is a table of links in a known format, or an archive of the tables of GMNS.
	Known
)

var (
	tntpStart    = regexp.MustCompile(`(?m)^\s*<(number of|first thru|end of meta)|\A\s*node(id)?\s+x\w*\s+y\w*[\s;]*$|\A\s*\d+\s+[-\d.]+\s+[-\d.]+[\s;]*$`)
	featureStart = regexp.MustCompile(`^[\s\x1e]*[{<]`)
)

// FormatOf tells a file's format by its content.
func FormatOf(data []byte) Format {
	if osm.Is(data) {
		return OSM
	} else if tables, err := sidefiles.UnpackGMNS(data); tables != nil || err != nil {
		return Known
	} else if start := string(data[:min(len(data), 4)]); start == "\x00\x00\x27\x0a" ||
		start == "PK\x03\x04" {
		return Features // a Shapefile, or an archive with one
	}
	text, _ := decode(data)
	head := tntpHead(text)
	line, _, _ := strings.Cut(head, "\n")
	has := func(heading string) bool {
		return slices.Contains(strings.Split(strings.ReplaceAll(line, `"`, ""), ","), heading)
	}
	osmnxEdges := has("u") && has("v") && has("length")
	osmnxNodes := has("x") && has("y") && (has("street_count") || has("geometry") || has("highway"))
	switch {
	case tntpStart.MatchString(head):
		return TNTP
	case featureStart.MatchString(head):
		return Features
	case has("osmid") && (osmnxEdges || osmnxNodes):
		return OSMnx
	}
	if s, _ := openSheet(line, Translation{}); formatWith(s.headings) != nil {
		return Known
	}
	return Table
}

// KnownFormatOf returns the name of the known format in which a network was read, or "".
func KnownFormatOf(n *Network) string { return n.formatName }

// Read reads roads in any format but Table. places is for OSMnx, TNTP and Known, and may be nil.
func (o Options) Read(data []byte, places *Places) (*Network, error) {
	switch format := FormatOf(data); format {
	case OSM:
		return o.readOSM(data)
	case Known:
		return o.ReadKnown(data, places, Translation{})
	case Features:
		f, err := geodata.Read(data, o.Earth)
		if err != nil {
			return nil, err
		}
		return o.FromLines(f, Mapping{})
	default:
		return o.build(func(b *builder) error {
			switch text, err := decode(data); {
			case err != nil:
				return err
			case format == TNTP:
				return b.readTNTP(text, places)
			case format == OSMnx:
				return b.readOSMnx(text, places)
			}
			return problemf(0, "expected OpenStreetMap, GeoJSON, GPX, GMNS, TNTP or the edges of osmnx",
				"the file is not in a known road network format")
		})
	}
}

// ReadPlaces reads nodes in any format but Table and OSM. Their coordinates stay as they are.
func ReadPlaces(data []byte) (*Places, error) {
	text, err := decode(data)
	if err != nil {
		return nil, err
	}
	p := &Places{lit: map[string]bool{}}
	seen := map[string]bool{}
	add := func(line int, name string, at []float64) error {
		if len(at) < 2 || seen[name] {
			return problemf(line, "each node needs a unique name and two coordinates",
				"the node %s is repeated or has no position", flaw.Quote(name))
		}
		seen[name] = true
		p.Junctions = append(p.Junctions, Junction{name, sim.Vec{X: at[0], Y: at[1]}})
		return nil
	}
	switch FormatOf(data) {
	case OSMnx:
		err = eachRow(text, func(line int, cell tags) error {
			at, _ := numbers(cell("x"), cell("y"))
			p.lit[cell("osmid")] = cell("highway") == "traffic_signals"
			return add(line, cell("osmid"), at)
		})
	case TNTP:
		for line, words := range tntpRows(text) {
			isHeading := strings.HasPrefix(strings.ToLower(words[0]), "node")
			if err == nil && !isHeading {
				at, _ := numbers(words[1:min(len(words), 3)]...)
				err = add(line, words[0], at)
			}
		}
	default:
		var f *geodata.File
		if f, err = geodata.Read(data, true); err != nil {
			f, err = geodata.Read(data, false)
		}
		for i := 0; err == nil && i < len(f.Features); i++ {
			if point := &f.Features[i]; len(point.Points) > 0 {
				name := cmp.Or(first(point.Tag, "id", "osmid", "node"), point.Name)
				err = add(point.Line, name, []float64{point.Points[0].X, point.Points[0].Y})
			}
		}
	}
	return p, err
}
