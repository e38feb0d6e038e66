package sweep

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/atomicfile"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/sim"
)

const (
	linksFile    = "compare_links.csv"
	linksMapFile = "compare_links.geojson"
)

// linkFiles writes the differences of links as a table and as GeoJSON. It creates the files for
// the first point.
type linkFiles struct {
	*writer
	dir   string
	table *record.Table
	file  *atomicfile.File
	// out keeps its first error for Flush.
	out      *bufio.Writer
	encoder  *json.Encoder
	features int
	// credits names the sources of the networks so far.
	credits []string

	// current is the comparison whose links are being written, and cells begins its rows.
	current *FlowComparison
	cells   []any
}

type linkFeature struct {
	Type     string `json:"type"`
	Geometry struct {
		Type        string       `json:"type"`
		Coordinates [][2]float64 `json:"coordinates"`
	} `json:"geometry"`
	Properties linkProperties `json:"properties"`
}

type linkProperties struct {
	Point      int     `json:"point"`
	Label      string  `json:"label"`
	Network    string  `json:"network"`
	Key        string  `json:"key"`
	Name       string  `json:"name"`
	Ways       []int64 `json:"ways,omitempty"`
	N          int     `json:"n"`
	Baseline   Number  `json:"baseline"`
	Difference Number  `json:"difference"`
	StdErr     Number  `json:"stderr"`
	Low        Number  `json:"low"`
	High       Number  `json:"high"`
	Margin     Number  `json:"margin"`
	Within     bool    `json:"within_margin"`
}

func (f *linkFiles) create() error {
	table, err := record.NewTable(f.dir, linksFile, slices.Concat(f.keyColumns(),
		columnsLike("", "network", "key", "name", "ways"), columnsLike(0, "n"),
		columnsLike(0.0, "baseline", "difference", "stderr", "low", "high", "margin"),
		columnsLike(false, "within_margin")))
	if err != nil {
		return err
	}
	f.table = table
	o := atomicfile.Options{Suffix: ".partial", Mode: 0o666}
	if f.file, err = atomicfile.Create(filepath.Join(f.dir, linksMapFile), o); err != nil {
		return f.failed(err)
	}
	f.out = bufio.NewWriterSize(f.file, 1<<16)
	f.encoder = json.NewEncoder(f.out)
	f.encoder.SetEscapeHTML(false)
	_, _ = f.out.WriteString(`{"type":"FeatureCollection","features":[` + "\n")
	return nil
}

// startPoint precedes the links of a comparison, whose network belongs to p.
func (f *linkFiles) startPoint(c *FlowComparison, p *sim.Program) error {
	f.current = c
	f.cells = f.key(f.Sweep.newPoint(c.Point))
	for _, credit := range p.BaseMap().Credits {
		if !slices.Contains(f.credits, credit) {
			f.credits = append(f.credits, credit)
		}
	}
	if f.table != nil {
		return nil
	}
	return f.create()
}

// add writes a link. onEarth is that of sim.Flows.
func (f *linkFiles) add(
	l *sim.FlowLink, d LinkDifference, onEarth func(x, y float64) (lon, lat float64),
) error {
	ways := make([]string, len(l.Ways))
	for i, id := range l.Ways {
		ways[i] = strconv.FormatInt(id, 10)
	}
	p := linkProperties{
		Point:      f.current.Point,
		Label:      f.current.Label,
		Network:    f.current.Network,
		Key:        l.Key,
		Name:       l.Name,
		Ways:       l.Ways,
		N:          d.Difference.N,
		Baseline:   d.Baseline,
		Difference: d.Difference.Mean,
		StdErr:     d.Difference.StdErr,
		Low:        d.Difference.Interval[0],
		High:       d.Difference.Interval[1],
		Margin:     d.Margin.orZero().Size,
		Within:     d.Margin.isWithin(),
	}
	row := slices.Concat(f.cells, []any{p.Network, p.Key, p.Name, strings.Join(ways, " "), p.N},
		numberCells(p.Baseline, p.Difference, p.StdErr, p.Low, p.High, p.Margin), []any{p.Within})
	if err := f.table.Write(row); err != nil {
		return err
	}
	feature := linkFeature{Type: "Feature", Properties: p}
	feature.Geometry.Type = "LineString"
	feature.Geometry.Coordinates = make([][2]float64, len(l.Course))
	for i, at := range l.Course {
		if onEarth != nil {
			at.X, at.Y = onEarth(at.X, at.Y)
		}
		feature.Geometry.Coordinates[i] = [2]float64{at.X, at.Y}
	}
	if f.features++; f.features > 1 {
		_ = f.out.WriteByte(',')
	}
	return f.failed(f.encoder.Encode(&feature))
}

// close completes the files. If failure is not nil, it removes them and returns failure.
func (f *linkFiles) close(failure error) error {
	if f.file != nil {
		defer f.file.Discard()
		if failure == nil {
			failure = f.failed(f.commitFeatures())
		}
	}
	if f.table == nil {
		return failure
	}
	return f.table.Close(failure)
}

func (f *linkFiles) commitFeatures() error {
	_, _ = f.out.WriteString(`],"attribution":`)
	err := f.encoder.Encode(strings.Join(f.credits, " · "))
	_, _ = f.out.WriteString("}\n")
	if err := cmp.Or(err, f.out.Flush()); err != nil {
		return err
	}
	return f.file.Commit()
}

func (f *linkFiles) failed(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("writing %s: %w", filepath.Join(f.dir, linksMapFile), err)
}
