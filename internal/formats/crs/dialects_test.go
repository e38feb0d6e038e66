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

const wgs84InWKT = `GEOGCS["WGS 84",DATUM["World Geodetic System 1984",SPHEROID["WGS 84",6378137.0,298.257223563]],UNIT["degree",0.017453292519943295]]`

func onWGS84(name, projection, rest string) string {
	return fmt.Sprintf(`PROJCS[%q,%s,PROJECTION[%q],%s]`, name, wgs84InWKT, projection, rest)
}

func TestWebMercatorIsConvertedInEveryDialect(t *testing.T) {
	const metre = `UNIT["m",1.0]`
	const sphere = `PARAMETER["semi_minor",6378137.0],PARAMETER["scale_factor",1.0],` + metre
	for _, text := range []string{
		onWGS84("WGS 84 / Pseudo-Mercator", "Popular Visualisation Pseudo Mercator", sphere),
		onWGS84("unnamed", "Mercator (1SP)", `PARAMETER["semi_major",6378137.0],`+sphere),
		onWGS84("Google_Maps_Global_Mercator", "Mercator", metre),
		onWGS84("WGS_84_Pseudo_Mercator", "Mercator", `PARAMETER["standard_parallel_1",0.0],`+metre),
		onWGS84("unnamed", "Mercator_1SP", metre+`,AUTHORITY["EPSG","3857"]`),
		onWGS84("unnamed", "Leaflet", metre+`,AUTHORITY["EPSG","3857"]`),
		`LOCAL_CS["WGS_1984_Web_Mercator_Auxiliary_Sphere",UNIT["Meter",1.0]]`,
	} {
		const x, y = 1200000, 8399737.89
		c, f := Parse([]byte(text)).Into(false, x, y)
		if f != nil || c.Warning == nil || c.Warning.Refuses {
			t.Errorf("%s: got %v and %+v, want a conversion", text, f, c)
			continue
		}
		if lon, lat, _ := c.OnEarth(c.Forward(x, y)); !(apart(lon, lat, 10.7797834, 60) < 0.01) {
			t.Errorf("%s: got %v, %v, want 10.7797834, 60", text, lon, lat)
		}
	}
}

func TestOnAPlaneOnlyLengthsOnTheGroundPassWithoutAConversion(t *testing.T) {
	const refused = 0
	for text, unit := range map[string]float64{
		`LOCAL_CS["site",UNIT["metre",1]]`:                                             1,
		`LOCAL_CS["Non-Earth",LOCAL_DATUM["Local",0],UNIT["Foot",0.3048]]`:             0.3048,
		`ENGCRS["a",EDATUM["b"],CS[Cartesian,2],AXIS["x",east,LENGTHUNIT["km",1000]]]`: 1000,
		"Projection UTM\nZone 32\nUnits METERS":                                        1,
		"Projection STATEPLANE\nUnits FEET":                                            SurveyFoot,
		"EPSG:31300":                                                                   1, // cannot be converted, but keeps lengths
		`LOCAL_CS["a",UNIT["degree",0.0174532925199433]]`:                              refused,
		"EPSG:999999":                        refused,
		"ESRI:54009":                         refused,
		"Projection ALBERS\nUnits METERS":    refused,
		"+proj=merc +x_0=32632 +datum=WGS84": refused,
		onWGS84("a", "Mollweide_Auxiliary_Sphere", `UNIT["Meter",1]`):                        refused,
		onWGS84("a", "Robinson", `UNIT["Foot",0.3048]`):                                      refused,
		onWGS84("a", "Equidistant_Conic", `UNIT["Meter",1]`):                                 refused,
		onWGS84("a", "Mercator", `PARAMETER["semi_minor",1e300],UNIT["Meter",1]`):            refused,
		onWGS84("a", "Mercator", `PARAMETER["Height",9],UNIT["Meter",1],AUTHORITY["a","1"]`): refused,
	} {
		c, f := Parse([]byte(text)).Into(false, 1000, 2000)
		if f != nil {
			t.Errorf("%s: %v, but stored work must open", text, f)
			continue
		}
		x, _ := c.Forward(1000, 2000)
		isRefused := c.Warning != nil && c.Warning.Refuses
		if isRefused != (unit == refused) || (!isRefused && math.Abs(x-1000*unit) > 1e-9) {
			t.Errorf("%s: 1000 units are %v m, with %v; want a unit of %v m", text, x, c.Warning, unit)
		}
	}
	_, f := Parse([]byte(`LOCAL_CS["site",UNIT["metre",1]]`)).Into(true, 8, 47)
	if !strings.Contains(fmt.Sprint(f), "has no place on the earth") {
		t.Errorf("a local system on the earth: %v", f)
	}
}

func TestPeerEveryDialectPutsAPositionWherePROJDoes(t *testing.T) {
	command := exec.Command(tier.Peer(t, "python"), "testdata/dialects.py")
	command.Stderr = os.Stderr
	out, err := command.Output()
	var cases []struct {
		Code        int
		Form, Text  string
		At, Degrees [2]float64
	}
	if err != nil || json.Unmarshal(out, &cases) != nil || len(cases) == 0 {
		t.Fatalf("PROJ gave the error %v and %.200s, want a list of cases", err, out)
	}
	read, worst := map[string]int{}, map[string]float64{}
	for _, c := range cases {
		conversion, f := Parse([]byte(c.Text)).Into(true, c.At[0], c.At[1])
		if f != nil {
			t.Errorf("%d from %s: %v: %s", c.Code, c.Form, f, c.Text)
			continue
		}
		lon, lat := conversion.Forward(c.At[0], c.At[1])
		off := apart(lon, lat, c.Degrees[0], c.Degrees[1])
		read[c.Form]++
		worst[c.Form] = max(worst[c.Form], off)
		// Programs may choose different shifts for a datum.
		if !(off < 5) {
			t.Errorf("%d from %s is %.1f m off, with %v: %s", c.Code, c.Form, off, conversion.Warning, c.Text)
		}
	}
	t.Logf("read: %v; metres off at worst: %.2v", read, worst)
}
