package crs

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

func TestEverySpellingOfASystemIsRecognised(t *testing.T) {
	const globe = `GEOGCS["GCS_WGS_1984",DATUM["D_WGS_1984",SPHEROID["WGS_1984",6378137.0,298.257223563]],UNIT["Degree",0.01745]]`
	projected := func(projection, rest string) string {
		return `PROJCS["a",` + globe + `,PROJECTION["` + projection + `"],` + rest + `]`
	}
	for want, names := range map[string][]string{
		"from Web Mercator": {"urn:ogc:def:crs:EPSG::3857", "urn:ogc:def:crs:EPSG:6.18.3:3857", "epsg:3857", "3857", "EPSG:900913", "ESRI:102100",
			"http://www.opengis.net/def/crs/EPSG/0/3857", "http://spatialreference.org/ref/epsg/3857/proj4/",
			projected("Mercator_Auxiliary_Sphere", `UNIT["Meter",1.0]`)},
		"in feet": {"EPSG:2263", "ESRI:102718", "urn:ogc:def:crs,crs:EPSG::2263,crs:EPSG::6360", "Projection STATEPLANE\r\nUnits FEET",
			projected("Lambert_Conformal_Conic", `PARAMETER["Standard_Parallel_1",1],UNIT["Foot_US",0.3048006096012192]`)},
		"distort": {"EPSG:4087", "ESRI:54009", projected("Mercator", `PARAMETER["Standard_Parallel_1",30.0],UNIT["Meter",1.0]`),
			projected("Equidistant_Cylindrical", `PARAMETER["Standard_Parallel_1",60],UNIT["Meter",1.0]`)},
		"degrees":    {"EPSG:4283", "EPSG:4326+5773", "urn:ogc:def:crs:OGC:1.3:CRS84", globe, "\ufeff" + globe, "Projection GEOGRAPHIC\nUnits DD"},
		"is unknown": {"EPSG:999999", "site grid"},
		"<nil>": {"", "EPSG:32632", "EPSG:27700", "EPSG:21781", "EPSG:3395", "Projection UTM\nZunits FEET\nUnits METERS",
			projected("Transverse_Mercator", `UNIT["Meter",1.0]`) + `,VERTCS["b",UNIT["Foot",0.3048]]`,
			projected("Equidistant_Cylindrical", `PARAMETER["Standard_Parallel_1",0.5],UNIT["Meter",1.0]`)},
	} {
		for _, name := range names {
			system := Parse([]byte(name))
			c, _ := system.Into(false, 10, 20)
			if got := fmt.Sprint(c.Warning); !strings.Contains(got, want) {
				t.Errorf("%s: got %s, want %s", name, got, want)
			}
			if feet := strings.Contains(name, "VERTCS") || strings.Contains(name, "Zunits"); feet != (system.HeightUnit == Foot) {
				t.Errorf("%s: the unit of heights is %v, want feet: %v", name, system.HeightUnit, feet)
			}
		}
	}
}

func TestTheAdviceFitsThePlace(t *testing.T) {
	for want, got := range map[string]string{
		"ogr2ogr -s_srs EPSG:4326 -t_srs EPSG:32632": Features.ConvertDegrees(10.78, 60),
		"-t_srs EPSG:32701":                          System{Kind: Degrees}.asMetres(181, -17, Terrain).Help,
		"+lat_ts=60.00 +lon_0=10.78":                 Raster.ConvertDegrees(10.78, 60),
	} {
		if !strings.Contains(got, want) {
			t.Errorf("got %v, want %s", got, want)
		}
	}
	if got := Beside("a.b/hills.asc.gz"); !slices.Contains(got, "a.b/hills.prj") {
		t.Errorf("got %q, want a.b/hills.prj among them", got)
	}
}

func TestPeerSystemsAreWhatPROJSays(t *testing.T) {
	first, end := tier.Seeds(200)
	command := exec.Command(tier.Peer(t, "python"), "testdata/systems.py", fmt.Sprint(first),
		fmt.Sprint(end))
	command.Stderr = os.Stderr
	out, err := command.Output()
	var systems []struct {
		Code      int
		Kind      Kind
		Name      string
		Described map[string]string
	}
	if err != nil || json.Unmarshal(out, &systems) != nil || len(systems) == 0 {
		t.Fatalf("PROJ gave the error %v and %.200s, want a list of systems", err, out)
	}
	newer, doubtful := 0, 0
	for _, s := range systems {
		switch got := Parse([]byte(s.Name)).Kind; {
		case got == Unknown && s.Kind != Unknown:
			newer++
		case got != s.Kind && s.Kind != Unknown && s.Name != "":
			t.Errorf("%s is %s, want %s", s.Name, got, s.Kind)
		}
		// A description does not say where the system is used, so its projection tells the stretch.
		inMetres := func(k Kind) bool { return k == Metres || k == Stretched }
		for form, text := range s.Described {
			switch got := Parse([]byte(text)).Kind; {
			case got == s.Kind || s.Kind == Unknown:
			case inMetres(got) && inMetres(s.Kind):
				doubtful++
				t.Logf("%d as %s is %s, but PROJ says %s", s.Code, form, got, s.Kind)
			default:
				t.Errorf("%d as %s is %s, want %s: %s", s.Code, form, got, s.Kind, text)
			}
		}
	}
	t.Logf("%d systems, %d newer than codes.txt, %d doubtful descriptions", len(systems), newer, doubtful)
	if newer > len(systems)/20 {
		t.Error("codes.txt is out of date: python testdata/systems.py table >codes.txt")
	}
}
