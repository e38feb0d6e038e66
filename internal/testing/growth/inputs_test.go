package growth

import (
	"fmt"
	"math"
	"slices"
	"strings"
)

// inputs returns the files that a case can name. Each has about n rows, corners or cells.
func inputs() map[string]func(n int) []byte {
	return map[string]func(n int) []byte{
		"people.csv":     func(n int) []byte { return people(n).separated(",") },
		"people.tsv":     func(n int) []byte { return people(n).separated("\t") },
		"people.parquet": func(n int) []byte { return people(n).parquet() },
		"people.xlsx":    func(n int) []byte { return people(n).workbook() },
		"packed.csv.gz":  func(n int) []byte { return gzipped(people(n).separated(",")) },
		"curve.csv":      func(n int) []byte { return curve(n).separated(",") },
		"fleet.csv":      func(n int) []byte { return reports(n, n/5).separated(",") },
		"voyage.csv":     func(n int) []byte { return reports(n, 1).separated(",") },
		"links.csv":      func(n int) []byte { return links(n).separated(",") },
		"nodes.csv":      func(n int) []byte { return nodes(n).separated(",") },
		"trips.csv":      func(n int) []byte { return trips(n).separated(",") },
		"zones.csv":      func(n int) []byte { return zones(n).separated(",") },
		"matrix.csv":     func(n int) []byte { return matrix(n).separated(",") },
		"signals.csv":    func(n int) []byte { return signals(n).separated(",") },
		"counts.csv":     func(n int) []byte { return countsByLink(n).separated(",") },
		"counters.csv":   func(n int) []byte { return countsByPosition(n).separated(",") },
		"orders.csv":     func(n int) []byte { return orders(n).separated(",") },
		"stations.csv":   func(n int) []byte { return stations(n).separated(",") },
		"wide.csv":       func(n int) []byte { return wide(n).separated(",") },
		"orbits.csv":     func(n int) []byte { return orbits(n).separated(",") },
		"orbits.tle":     twoLineElements,
		"town_net.tntp":  tntp,

		"plots.geojson":     func(n int) []byte { return geoJSON(plots(n, 0.3)) },
		"plots.geojsonl":    func(n int) []byte { return []byte(strings.Join(features(plots(n, 0.3)), "\n")) },
		"plots.shp":         func(n int) []byte { return shapefile(plots(n, 0.3)) },
		"plots.zip":         func(n int) []byte { return zipped("plots.shp", string(shapefile(plots(n, 0.3)))) },
		"plots.osm":         func(n int) []byte { return osmXML(plots(n, 0.3)) },
		"districts.geojson": func(n int) []byte { return geoJSON(plots(n, 0.5)) },
		"lake.geojson":      func(n int) []byte { return geoJSON(lake(n)) },
		"sieve.geojson":     func(n int) []byte { return geoJSON(sieve(n)) },
		"sieve.shp":         func(n int) []byte { return shapefile(sieve(n)) },
		"streets.geojson":   func(n int) []byte { return geoJSON(streets(n)) },
		"streets.osm":       func(n int) []byte { return osmXML(streets(n)) },
		"streets.pbf":       func(n int) []byte { return osmPBF(streets(n)) },
		"walk.gpx":          gpx,
		"block.geojson": func(int) []byte {
			return geoJSON([]shape{{line: []corner{{0, 0}, {1000, 0}}}, {line: []corner{{1000, 0}, {1000, 1000}, {0, 1000}, {0, 0}}}})
		},

		"hills.asc":   asciiGrid,
		"hills.tif":   geoTIFF,
		"N50E010.hgt": srtmTile,
		"blocks.rle": func(n int) []byte {
			row := strings.Repeat("2o2b", root(n)) + "$\n"
			return fmt.Appendf(nil, "x = %d, y = %[1]d\n%s!\n", 4*root(n), strings.Repeat(row+row+"2$", root(n)-1)+row)
		},
		"lookups.yaml": func(n int) []byte {
			const entry = "  t%d: {file: wide.csv, columns: {key: number, c%[1]d: number}}"
			return []byte("tables:\n" + lines(n, func(i int) string { return fmt.Sprintf(entry, i) }))
		},
		"places.yaml": func(n int) []byte {
			return []byte("places:\n" + lines(n, func(i int) string { return fmt.Sprintf("  p%d: [%d m, 0 m]", i, i) }))
		},
	}
}

func lines(n int, line func(i int) string) string {
	var text strings.Builder
	for i := range n {
		text.WriteString(line(i) + "\n")
	}
	return text.String()
}

// table has its headings in the first row.
type table [][]string

func tableOf(headings string, n int, row func(i int) []any) table {
	t := table{strings.Split(headings, ",")}
	for i := range n {
		var cells []string
		for _, value := range row(i) {
			cells = append(cells, fmt.Sprint(value))
		}
		t = append(t, cells)
	}
	return t
}

func people(n int) table {
	return tableOf("name,x (m),y (m),age", n, func(i int) []any { return []any{fmt.Sprint("p", i), i % 997, i / 997, i * 7 % 90} })
}

func curve(n int) table {
	return tableOf("time (s),level", n, func(i int) []any { return []any{i, i * 7 % 10} })
}

// wide has n columns of values.
func wide(n int) table {
	headings := "key"
	for column := range n {
		headings += fmt.Sprint(",c", column)
	}
	return tableOf(headings, 200, func(i int) []any { return slices.Repeat([]any{i}, n+1) })
}

// orders has an input for each of people.
func orders(n int) table {
	return tableOf("time (s),entity,n", n, func(i int) []any { return []any{i * 7 % n, fmt.Sprint("p", i), i % 10} })
}

func stations(n int) table {
	return tableOf("name,servers,service (s),arrival_rate (1/s)", n, func(i int) []any { return []any{fmt.Sprint("s", i), 1, 1, 0.5} })
}

func reports(n, ships int) table {
	return tableOf("id,time (s),x (m),y (m)", n, func(i int) []any {
		ship, step := i%ships, i/ships
		return []any{fmt.Sprint("s", ship), 10 * step, 50 * step, ship + 20*(step%2)}
	})
}

func orbits(n int) table {
	const headings = "OBJECT_NAME,EPOCH,MEAN_MOTION,ECCENTRICITY,INCLINATION,RA_OF_ASC_NODE,ARG_OF_PERICENTER,MEAN_ANOMALY,NORAD_CAT_ID,BSTAR"
	return tableOf(headings, n, func(i int) []any {
		return []any{fmt.Sprint("s", i), "2024-01-01T00:00:00", 15.5, 0.001, 51.6, i % 360, 130, i * 7 % 360, i + 1, 0}
	})
}

func twoLineElements(n int) []byte {
	withChecksum := func(line string) string {
		sum := strings.Count(line, "-")
		for digit := range 10 {
			sum += digit * strings.Count(line, fmt.Sprint(digit))
		}
		return line + fmt.Sprint(sum%10)
	}
	return []byte(lines(n, func(i int) string {
		return withChecksum(fmt.Sprintf("1 %05dU 98067A   08264.51782528 -.00002182  00000-0 -11606-4 0  292", i+1)) + "\n" +
			withChecksum(fmt.Sprintf("2 %05d  51.6416 %3d.4627 0006703 130.5360 325.0288 15.7212539156353", i+1, i%360))
	}))
}

// corner is a longitude and a latitude, or metres on a plane.
type corner [2]float64

// shape is a line, or a polygon whose rings are closed: a clockwise outline, and then its holes.
type shape struct {
	line  []corner
	rings [][]corner
}

// lattice returns a position in the town, which is a square of root(n) by root(n) junctions.
func lattice(column, row float64) corner { return corner{10 + column/500, 50 + row/500} }

func junction(n, i int) corner { return lattice(float64(i%root(n)), float64(i/root(n))) }

// roads returns the pairs of neighbouring junctions.
func roads(n int) (pairs [][2]int) {
	side := root(n)
	for i := range side * side {
		if i%side > 0 {
			pairs = append(pairs, [2]int{i - 1, i})
		}
		if i >= side {
			pairs = append(pairs, [2]int{i - side, i})
		}
	}
	return pairs
}

func streets(n int) (shapes []shape) {
	for _, road := range roads(n) {
		shapes = append(shapes, shape{line: []corner{junction(n, road[0]), junction(n, road[1])}})
	}
	return shapes
}

func nodes(n int) table {
	return tableOf("name,lon,lat", root(n)*root(n), func(i int) []any {
		return []any{fmt.Sprint("j", i), junction(n, i)[0], junction(n, i)[1]}
	})
}

func links(n int) table {
	all := roads(n)
	return tableOf("from,to", len(all), func(i int) []any { return []any{fmt.Sprint("j", all[i][0]), fmt.Sprint("j", all[i][1])} })
}

func signals(n int) table {
	return tableOf("junction,cycle (s),green (s)", root(n)*root(n), func(i int) []any { return []any{fmt.Sprint("j", i), 60, 30} })
}

func countsByLink(n int) table {
	all := roads(n)
	return tableOf("from,to,count", len(all), func(i int) []any {
		return []any{fmt.Sprint("j", all[i][0]), fmt.Sprint("j", all[i][1]), 1}
	})
}

// countsByPosition has a count in the middle of each road.
func countsByPosition(n int) table {
	all := roads(n)
	return tableOf("lon,lat,count", len(all), func(i int) []any {
		from, to := junction(n, all[i][0]), junction(n, all[i][1])
		return []any{(from[0] + to[0]) / 2, (from[1] + to[1]) / 2, 1}
	})
}

func tntp(n int) []byte {
	all := roads(n)
	const header = "<NUMBER OF ZONES> 2\n<NUMBER OF NODES> %d\n<FIRST THRU NODE> 1\n<NUMBER OF LINKS> %d\n<END OF METADATA>\n" +
		"~ init_node term_node capacity length free_flow_time b power speed toll link_type ;\n"
	return []byte(fmt.Sprintf(header, root(n)*root(n), 2*len(all)) + lines(2*len(all), func(i int) string {
		return fmt.Sprintf("%d %d 1800 1 1 0.15 4 0 0 1 ;", all[i/2][i%2]+1, all[i/2][1-i%2]+1)
	}))
}

// trips has a trip along each road, so that trips are no longer in a larger town.
func trips(n int) table {
	all := roads(n)
	return tableOf("depart (s),from_lon,from_lat,to_lon,to_lat", len(all), func(i int) []any {
		from, to := junction(n, all[i][0]), junction(n, all[i][1])
		return []any{i % 600, from[0], from[1], to[0], to[1]}
	})
}

// zones has a zone for each junction, with the name of the plot there.
func zones(n int) table {
	return tableOf("name,lon,lat,radius (m)", root(n)*root(n), func(i int) []any {
		return []any{fmt.Sprint("z", i), junction(n, i)[0], junction(n, i)[1], 50}
	})
}

func matrix(n int) table {
	all := roads(n)
	return tableOf("from,to,trips", len(all), func(i int) []any { return []any{fmt.Sprint("z", all[i][0]), fmt.Sprint("z", all[i][1]), 1} })
}

func square(column, row, half float64) []corner {
	west, east, south, north := column-half, column+half, row-half, row+half
	return []corner{lattice(west, south), lattice(west, north), lattice(east, north), lattice(east, south), lattice(west, south)}
}

// plots has a square around each junction. The squares touch if half is 0.5.
func plots(n int, half float64) (shapes []shape) {
	for i := range root(n) * root(n) {
		shapes = append(shapes, shape{rings: [][]corner{square(float64(i%root(n)), float64(i/root(n)), half)}})
	}
	return shapes
}

// sieve is the town without its plots.
func sieve(n int) []shape {
	half := float64(root(n)) / 2
	rings := [][]corner{square(half, half, half+1)}
	for _, plot := range plots(n, 0.3) {
		ring := plot.rings[0]
		ring[1], ring[3] = ring[3], ring[1]
		rings = append(rings, ring)
	}
	return []shape{{rings: rings}}
}

// lake is an outline with seven bays, whose shape does not depend on the number of its corners.
func lake(n int) []shape {
	var ring []corner
	for i := range n + 1 {
		angle := 2 * math.Pi * float64(i%n) / float64(n)
		radius := 50 + 10*math.Sin(7*angle)
		ring = append(ring, lattice(radius*math.Sin(angle), radius*math.Cos(angle)))
	}
	return []shape{{rings: [][]corner{ring}}}
}
