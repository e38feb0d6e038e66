package geodata

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/internal/formats/sidefiles"
	"github.com/simnode/simnode/sim"
)

// This file follows the ESRI Shapefile Technical Description of 1998.

const (
	shapeMagic  = "\x00\x00\x27\x0a"
	shapeHeader = 100
	maxShapes   = 2_000_000
	// maxRingSteps bounds the work of finding the outlines of all holes, to a few seconds.
	maxRingSteps = 1_000_000_000
	// partSteps is the cost in steps of a line, ring or triangle. So maxRingSteps bounds memory too.
	partSteps = 200

	exportHelp = "copy or export it again"
)

// The types of shapes. A file adds 10 for a shape with altitudes, and 20 for measures alone.
const (
	pointShape      = 1
	lineShape       = 3
	polygonShape    = 5
	multiPointShape = 8
	multiPatchShape = 31
)

// readShapefile reads a .shp file, alone or in a zip archive with its side files.
func (f *File) readShapefile(data []byte) *Problem {
	files, err := sidefiles.Unpack(data, sidefiles.Shapefile)
	if err != nil {
		return problemf(0, "", "%v", err)
	}
	records, problem := shapeRecords(files[".shp"], files[".shx"])
	if problem != nil {
		return problem
	}
	var rows []map[string]string
	if files[".dbf"] == nil {
		f.Warnings = append(f.Warnings, problemf(0, "put it next to the .shp file",
			"there is no .dbf file, so the features have no names or properties"))
	} else if rows, problem = f.readDBase(files[".dbf"], string(files[".cpg"]), len(records)); problem != nil {
		return problem
	}
	f.system = crs.Parse(files[".prj"])
	if f.system.Kind == crs.Unnamed && f.earth {
		f.Warnings = append(f.Warnings, problemf(0, "put it next to the .shp file",
			"there is no .prj file, so the coordinates are read as WGS 84"))
	}
	steps := 0
	for i, record := range records {
		feature := Feature{Number: i + 1}
		if rows != nil {
			if rows[i] == nil {
				continue // The row is marked as deleted.
			}
			feature.setProperties(rows[i])
		}
		sound := feature.addShape(record, &steps)
		if steps > maxRingSteps {
			return feature.Problemf("crop the file to the area of the scenario",
				"the file has too many lines, rings and holes")
		} else if !sound {
			return feature.Problemf(exportHelp, "its shape is damaged, or of an unknown type")
		}
		f.Features = append(f.Features, feature)
	}
	return nil
}

// shapeRecords returns the content of each record. It follows the index if there is one, since
// editors leave old records in the file.
func shapeRecords(shp, index []byte) (records [][]byte, problem *Problem) {
	words := func(b []byte) int { return 2 * int(min(binary.BigEndian.Uint32(b), 1<<29)) }
	if len(shp) < shapeHeader || !bytes.HasPrefix(shp, []byte(shapeMagic)) {
		return nil, problemf(0, exportHelp, "the .shp file does not start with a Shapefile header")
	}
	indexed := len(index) >= shapeHeader && words(index[24:]) == len(index)
	end := words(shp[24:])
	at := shapeHeader
	total := 0 // the bytes of all records so far
	for {
		entry := shapeHeader + 8*len(records)
		if (indexed && entry+8 > len(index)) || (!indexed && at >= end) {
			return records, nil
		} else if indexed {
			at = words(index[entry:])
		}
		if at+8 > len(shp) || words(shp[at+4:]) > len(shp)-max(at+8, total) {
			return nil, problemf(0, exportHelp+", with its .shx file",
				"the .shp file is truncated or damaged at feature %d", len(records)+1)
		}
		if len(records) == maxShapes {
			return nil, problemf(0, "crop it to the area of the scenario",
				"the file has more than %d features", maxShapes)
		}
		size := words(shp[at+4:])
		records = append(records, shp[at+8:][:size])
		total += size
		at += 8 + size
	}
}

// shapeReader reads the numbers of a record. A read past the end of the record returns no numbers,
// and sets short.
type shapeReader struct {
	rest  []byte
	short bool
}

func (r *shapeReader) take(count, size int) []byte {
	if count < 0 || count > len(r.rest)/size {
		r.short = true
		return nil
	}
	taken := r.rest[:count*size]
	r.rest = r.rest[len(taken):]
	return taken
}

func (r *shapeReader) integers(count int) (list []int) {
	for b := range slices.Chunk(r.take(count, 4), 4) {
		list = append(list, int(int32(binary.LittleEndian.Uint32(b))))
	}
	return list
}

func (r *shapeReader) integer() int {
	if list := r.integers(1); len(list) == 1 {
		return list[0]
	}
	return 0
}

// positions reads count pairs of coordinates. If altitudes is set, it then skips the range of the
// altitudes, and reads the altitudes themselves. skipped is how many numbers the range takes up.
func (r *shapeReader) positions(count int, altitudes bool, skipped int) []sim.Vec {
	float := func(b []byte) float64 { return math.Float64frombits(binary.LittleEndian.Uint64(b)) }
	xy := r.take(count, 16)
	var z []byte
	if altitudes {
		r.take(skipped, 8)
		z = r.take(count, 8)
	}
	list := make([]sim.Vec, len(xy)/16)
	for i := range list {
		list[i] = sim.Vec{X: float(xy[16*i:]), Y: float(xy[16*i+8:])}
		if z != nil && float(z[8*i:]) > -1e38 { // A lower value, or NaN, means no altitude.
			list[i].Z = float(z[8*i:])
		}
	}
	return list
}

// addShape adds the shape in a record, and reports whether the record is valid. It adds its work to
// steps; see maxRingSteps.
func (f *Feature) addShape(record []byte, steps *int) bool {
	r := &shapeReader{rest: record}
	code := r.integer()
	kind := code % 10
	f.HasAltitude = code/10 == 1 || code == multiPatchShape
	switch {
	case code == 0:
		return !r.short
	case code == multiPatchShape:
		kind = code
	case code > 28 || !slices.Contains([]int{pointShape, lineShape, polygonShape, multiPointShape}, kind):
		return false
	case kind == pointShape:
		f.Points = r.positions(1, f.HasAltitude, 0)
		return !r.short
	}
	r.take(4, 8) // The bounding box is not needed.
	if kind == multiPointShape {
		f.Points = r.positions(r.integer(), f.HasAltitude, 2)
		return !r.short
	}
	count, points := r.integer(), r.integer()
	if count < 0 || points < 0 || count > len(record) || points > len(record) {
		return false
	}
	*steps += partSteps * count
	if kind == multiPatchShape {
		*steps += partSteps * points
	}
	if *steps > maxRingSteps {
		return false
	}
	starts := append(r.integers(count), points)
	var patches []int
	if kind == multiPatchShape {
		patches = r.integers(count)
	}
	all := r.positions(points, f.HasAltitude, 2)
	if r.short || starts[0] < 0 || !slices.IsSorted(starts) {
		return false
	}
	parts := make([][]sim.Vec, count)
	for i := range parts {
		parts[i] = slices.Clip(all[starts[i]:starts[i+1]])
	}
	switch kind {
	case lineShape:
		f.addLines(parts...)
	case polygonShape:
		f.addPolygons(nestRings(parts, steps)...)
	default:
		f.addPolygons(patchPolygons(parts, patches)...)
	}
	return true
}

// twiceArea is positive for a ring that runs counter-clockwise.
func twiceArea(ring []sim.Vec) (sum float64) {
	for a, b := range sides(ring) {
		sum += fp.Unfused((a.X-ring[0].X)*(b.Y-ring[0].Y)) - fp.Unfused((a.Y-ring[0].Y)*(b.X-ring[0].X))
	}
	return sum
}

// nestRings groups rings into polygons. A ring becomes a hole of the smallest surrounding outline
// that runs in the opposite direction. If there is no such outline, the ring becomes an outline
// itself. This rule also handles files whose outlines do not run clockwise. nestRings adds its work
// to steps, and gives up beyond maxRingSteps.
func nestRings(rings [][]sim.Vec, steps *int) (polygons []Polygon) {
	type ring struct {
		index int
		area  float64
		box
	}
	sorted := make([]ring, len(rings))
	for i, r := range rings {
		sorted[i] = ring{i, twiceArea(r), boxOf(slices.Values(r))}
	}
	slices.SortStableFunc(sorted, func(a, b ring) int {
		return cmp.Compare(math.Abs(b.area), math.Abs(a.area))
	})
	polygons = make([]Polygon, len(rings))
	outlines := map[bool][]ring{} // by whether they run counter-clockwise
	for _, r := range sorted {
		owner := r.index
		for _, o := range slices.Backward(outlines[r.area < 0]) {
			*steps++
			if *steps > maxRingSteps {
				return nil
			}
			if o.west <= r.west && r.east <= o.east && o.south <= r.south && r.north <= o.north {
				*steps += len(rings[o.index])
				if surrounds(rings[o.index], rings[r.index]) {
					owner = o.index
					break
				}
			}
		}
		polygons[owner] = append(polygons[owner], rings[r.index])
		if owner == r.index {
			outlines[r.area >= 0] = append(outlines[r.area >= 0], r)
		}
	}
	return polygons
}

// surrounds reports whether a ring lies inside an outline. It tests a point along a side of the
// ring, since a vertex may touch the outline.
func surrounds(outline, ring []sim.Vec) (inside bool) {
	const share = 0.382
	other := slices.IndexFunc(ring, func(p sim.Vec) bool { return p.X != ring[0].X || p.Y != ring[0].Y })
	if other < 0 {
		return false
	}
	x := ring[0].X + fp.Unfused(share*(ring[other].X-ring[0].X))
	y := ring[0].Y + fp.Unfused(share*(ring[other].Y-ring[0].Y))
	for a, b := range sides(outline) {
		if (a.Y > y) != (b.Y > y) && x < a.X+(b.X-a.X)*(y-a.Y)/(b.Y-a.Y) {
			inside = !inside
		}
	}
	return inside
}

// patchPolygons returns the faces of a 3D body as seen from above, which leaves out the walls.
func patchPolygons(parts [][]sim.Vec, kinds []int) (polygons []Polygon) {
	const (
		strip     = 0
		fan       = 1
		outerRing = 2
		innerRing = 3
		firstRing = 4
		laterRing = 5
	)
	last := -1 // the kind of the last part that was no hole
	for i, part := range parts {
		switch kind := kinds[i]; {
		case kind == innerRing && last == outerRing, kind == laterRing && last == firstRing:
			polygons[len(polygons)-1] = append(polygons[len(polygons)-1], part)
			continue
		case kind == strip || kind == fan:
			for k := 2; k < len(part); k++ {
				first := part[k-2]
				if kind == fan {
					first = part[0]
				}
				polygons = append(polygons, Polygon{{first, part[k-1], part[k]}})
			}
		default:
			polygons = append(polygons, Polygon{part})
		}
		last = kinds[i]
	}
	return slices.DeleteFunc(polygons, func(p Polygon) bool { return twiceArea(p[0]) == 0 })
}
