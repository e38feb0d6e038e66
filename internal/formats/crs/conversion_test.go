package crs

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// apart returns about the metres between two positions in degrees.
func apart(lon, lat, lon2, lat2 float64) float64 {
	return 111_320 * math.Hypot(math.Remainder(lon-lon2, 360)*math.Cos(lat*degree), lat-lat2)
}

// SIMNODE_SEEDS=0-10000 takes every system.
func TestPeerPositionsAreWherePROJPutsThem(t *testing.T) {
	first, end := tier.Seeds(400)
	command := exec.Command(tier.Peer(t, "python"), "testdata/positions.py", fmt.Sprint(first),
		fmt.Sprint(end))
	command.Stderr = os.Stderr
	out, err := command.Output()
	var cases []struct {
		Code      int
		Described map[string]string
		// Positions are in the system, in degrees on its datum, and in degrees on WGS 84.
		Positions [][6]float64
	}
	if err != nil || json.Unmarshal(out, &cases) != nil || len(cases) == 0 {
		t.Fatalf("PROJ gave the error %v and %.200s, want a list of cases", err, out)
	}
	accepted := map[string]int{}
	worst := 0.0
	positions := 0
	shiftedAlike := 0
	for _, c := range cases {
		c.Described["code"] = fmt.Sprint(c.Code)
		for form, text := range c.Described {
			s := Parse([]byte(text))
			// Cassini's series fail for the world.
			if s.geodesy == nil || c.Code == 54028 {
				continue
			}
			accepted[form]++
			for _, p := range c.Positions {
				lon, lat := s.geodesy.fromDegrees.inverse(p[0], p[1])
				x, y := s.geodesy.fromDegrees.forward(p[2], p[3])
				backLon, backLat := s.geodesy.fromDegrees.inverse(x, y)
				off := max(apart(lon, lat, p[2], p[3]), apart(backLon, backLat, p[2], p[3]))
				conversion, f := s.Into(true, p[0], p[1])
				worst = max(worst, off)
				if !(off < 0.01) || f != nil {
					t.Errorf("%d as %s: %v is %g m off: %v, want under 0.01 m and no flaw",
						c.Code, form, p[:4], off, f)
					break
				}
				lon, lat = conversion.Forward(p[0], p[1])
				off = apart(lon, lat, p[4], p[5])
				if conversion.Warning != nil {
					continue
				}
				positions++
				if off < 0.01 {
					shiftedAlike++
				} else if off > 10 && apart(p[2], p[3], p[4], p[5]) > 0.01 {
					t.Logf("%d as %s: PROJ shifts %.2f to a place %.0f m away", c.Code, form, p[2:4], off)
				}
			}
		}
	}
	t.Logf("of %d systems, accepted: %v; at worst %.2g m off; %d of %d positions without a warning shifted as by PROJ",
		len(cases), accepted, worst, shiftedAlike, positions)
	if accepted["code"] < len(cases)*9/10 || shiftedAlike < positions*9/10 {
		t.Errorf("%d of %d codes are accepted and %d of %d positions shifted alike, want 90 %% of each",
			accepted["code"], len(cases), shiftedAlike, positions)
	}
}

// The values are those of PROJ, for each projection, for datums, and for odd units and axes.
func TestPositionsAreWherePROJPutThem(t *testing.T) {
	for code, p := range map[int][4]float64{
		32631: {629264.235626, 5807227.24163, 4.900000000, 52.400000000},
		27700: {336128.737314, 567727.107033, -2.999999988, 54.999999999},
		28992: {229705.117291, 557580.627763, 6.500000003, 53.000000004},
		2056:  {2758223.0998, 1151932.43505, 9.500000010, 46.500000010},
		21781: {566639.343368, 205531.915107, 7.000000007, 47.000000010},
		31467: {3565929.78793, 5429578.48388, 9.900000003, 49.000000004},
		2393:  {3500171.2886, 7099986.59319, 27.000000006, 64.000000005},
		23030: {440707.182401, 4472597.43458, -3.699999986, 40.400000014},
		27572: {731196.162599, 2001314.73255, 4.000000004, 45.000000000},
		4807:  {1.84820143825, 50.0000177401, 4.000000004, 45.000000000},
		2263:  {1011936.48502, 230754.368302, -73.900000000, 40.800000000},
		3857:  {2782987.26983, 8399737.88982, 25.000000000, 60.000000000},
		3395:  {2782987.26983, 8362698.5485, 25.000000000, 60.000000000},
		5070:  {-1869811.89198, 2683087.86534, -120.000000000, 45.000000000},
		3035:  {5152827.25389, 4188383.61111, 25.000000000, 60.000000000},
		3571:  {574744.133441, -3259535.95492, -170.000000000, 60.000000000},
		3031:  {1613886.43869, -284571.722941, 100.000000000, -75.000000000},
		32661: {2277728.69569, 1518959.78834, 30.000000000, 85.000000000},
		3375:  {444842.25107, 331943.678616, 102.000000000, 3.000000000},
		5514:  {-745645.20219, -1052441.96528, 14.400000002, 50.000000011},
		5513:  {1052441.96528, 745645.20219, 14.400000002, 50.000000011},
		2048:  {55431.2543993, 3763823.7444, 18.400000000, -34.000000000},
		3068:  {11044.1482517, 8165.86216989, 13.200000006, 52.400000004},
		3577:  {1711656.05094, -3384101.46925, 150.000000000, -30.000000000},
		3112:  {1522668.64329, -3486373.19329, 150.000000000, -30.000000000},
		6991:  {181238.830893, 656389.874526, 34.800000000, 32.000000001},
		4812:  {538028.600319, 5207460.09002, 132.500000000, 47.000000000},
	} {
		c, f := Coded(code).Into(true, p[0], p[1])
		if f != nil {
			t.Fatalf("system %d: %v", code, f)
		}
		lon, lat := c.Forward(p[0], p[1])
		if x, y := c.Inverse(lon, lat); !(apart(lon, lat, p[2], p[3]) < 0.001 &&
			math.Hypot(x-p[0], y-p[1]) < 0.02) {
			t.Errorf("%d: %g m off, and back at %f, %f, want under 1 mm, and %v",
				code, apart(lon, lat, p[2], p[3]), x, y, p[:2])
		}
	}
}

func britishGrids() []string {
	return []string{
		`PROJCS["British_National_Grid",GEOGCS["GCS_OSGB_1936",DATUM["D_OSGB_1936",SPHEROID["Airy_1830",6377563.396,299.3249646]],PRIMEM["Greenwich",0.0],
		UNIT["Degree",0.0174532925199433]],PROJECTION["Transverse_Mercator"],PARAMETER["False_Easting",400000.0],PARAMETER["False_Northing",-100000.0],
		PARAMETER["Central_Meridian",-2.0],PARAMETER["Scale_Factor",0.9996012717],PARAMETER["Latitude_Of_Origin",49.0],UNIT["Meter",1.0]]`,
		`COMPD_CS["a",PROJCS["b",GEOGCS["c",DATUM["mine",SPHEROID["d",6377563.396,299.3249646],TOWGS84[446.448,-125.157,542.06,0.15,0.247,0.842,-20.489]]],
		PROJECTION["Transverse_Mercator"],PARAMETER["latitude_of_origin",49],PARAMETER["central_meridian",-2],PARAMETER["scale_factor",0.9996012717],
		PARAMETER["false_easting",400000],PARAMETER["false_northing",-100000],UNIT["metre",1],AXIS["Northing",NORTH],AXIS["Easting",EAST]],VERT_CS["e",UNIT["foot",0.3048]]]`,
		`PROJCRS["a ""b"" [",BASEGEOGCRS["c",DATUM["Ordnance Survey of Great Britain 1936",ELLIPSOID["d",6377.563396,299.3249646,LENGTHUNIT["km",1000]]]],
		CONVERSION["e",METHOD["Transverse Mercator"],PARAMETER["Latitude of natural origin",49],PARAMETER["Longitude of natural origin",-2.2222222222,ANGLEUNIT["grad",0.015707963267949]],
		PARAMETER["Scale factor at natural origin",0.9996012717],PARAMETER["False easting",400,LENGTHUNIT["km",1000]],PARAMETER["False northing",-100000]],
		CS[Cartesian,2],AXIS["(E)",east,LENGTHUNIT["metre",1]],AXIS["(N)",north,LENGTHUNIT["metre",1]]]`,
	}
}

func TestEveryFormOfWKTGivesTheConversionOfTheCode(t *testing.T) {
	coded, _ := Coded(27700).Into(true, 3e5, 5e5)
	wantLon, wantLat := coded.Forward(3e5, 5e5)
	flat, _ := Coded(27700).Into(false, 3e5, 5e5)
	for _, text := range britishGrids() {
		c, f := Parse([]byte(text)).Into(true, 3e5, 5e5)
		if f != nil {
			t.Fatal(f)
		}
		if lon, lat := c.Forward(3e5, 5e5); !(apart(lon, lat, wantLon, wantLat) < 0.001) ||
			c.Warning != nil {
			t.Errorf("%.30s: %f, %f, %v, want %f, %f and no warning",
				text, lon, lat, c.Warning, wantLon, wantLat)
		}
		if c, _ := Parse([]byte(text)).Into(false, 3e5, 5e5); !c.IsIdentity() || !c.Agrees(flat) {
			t.Errorf("%.30s: changed on a plane", text)
		}
	}
}

func TestWhatIsNotUnderstoodIsNotGuessed(t *testing.T) {
	grid := britishGrids()[0]
	for _, text := range []string{"EPSG:999999", "ESRI:54009", grid[:300], strings.Replace(grid, "Scale_Factor", "Height", 1),
		strings.Replace(grid, "Transverse_Mercator", "Polyconic", 1), strings.Replace(grid, "6377563.396", "3396190", 1)} {
		if _, f := Parse([]byte(text)).Into(true, 3e5, 5e5); f == nil ||
			!strings.Contains(f.Help, "ogr2ogr") {
			t.Errorf("%.40s: %v, want a flaw that advises ogr2ogr", text, f)
		}
	}
	if c, _ := Parse([]byte(strings.Replace(grid, "D_OSGB_1936", "mine", 1))).Into(true, 3e5, 5e5); c.Warning == nil {
		t.Error("an unknown datum gets no warning")
	}
	if _, f := Coded(32631).Into(true, 32500000, 5e6); f == nil {
		t.Error("an easting with the number of its zone is accepted")
	}
}

func TestTheCodeInAWKTSuppliesItsAxes(t *testing.T) {
	const krovak = `PROJCS["a",GEOGCS["b",DATUM["S-JTSK",SPHEROID["c",6377397.155,299.1528128]]],PROJECTION["Krovak"],PARAMETER["latitude_of_center",49.5],
	PARAMETER["longitude_of_center",24.8333333333333],PARAMETER["azimuth",30.2881397527778],PARAMETER["pseudo_standard_parallel_1",78.5],
	PARAMETER["scale_factor",0.9999],UNIT["metre",1],AUTHORITY["EPSG","5513"]]`
	if lon, lat := Parse([]byte(krovak)).geodesy.fromDegrees.inverse(946403.8087, 688986.9932); !(apart(lon, lat, 14.994614747, 51.013291482) < 0.001) {
		t.Errorf("got %v, %v, want 14.994614747, 51.013291482", lon, lat)
	}
}

func FuzzParse(f *testing.F) {
	for _, text := range append(britishGrids(), "EPSG:2263", "Projection GEOGRAPHIC") {
		f.Add([]byte(text), 3e5, 5e5, len(text)%2 == 0)
	}
	f.Fuzz(func(t *testing.T, prj []byte, x, y float64, earth bool) {
		if c, flawed := Parse(prj).Into(earth, x, y); flawed == nil {
			c.Stretch(c.Forward(c.Inverse(x, y)))
		} else if flawed.Help == "" {
			t.Errorf("got the flaw %v, want one with advice", flawed)
		}
	})
}

// PROJ gives Europe's Lambert map scales from 0.987 to 1.013 at Lisbon, but 0.997 and 1.003 along
// the meridian and the parallel.
func TestAMapThatDistortsOnlyDiagonalLengthsIsConverted(t *testing.T) {
	for _, place := range []struct {
		name        string
		x, y        float64
		isConverted bool
	}{{"Lisbon", 2_665_000, 1_946_000, true}, {"Berlin", 4_552_000, 3_273_000, false}} {
		c, f := Coded(3035).Into(false, place.x, place.y)
		if f != nil || c.IsIdentity() == place.isConverted {
			t.Errorf("%s: the flaw is %v, and the conversion is %+v", place.name, f, c)
		}
	}
}
