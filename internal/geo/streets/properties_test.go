package streets

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/geo/geodata"
)

// A dialect returns the properties of a line with a class and a direction: 0 for both ways, 1 along
// the line, 2 against it, and 3 for neither.
type dialect func(class string, way int) map[string]any

func coded(classKey, wayKey string, codes ...any) dialect {
	return func(class string, way int) map[string]any {
		return map[string]any{classKey: class, wayKey: codes[way]}
	}
}

func overture(class string, way int) map[string]any {
	var rules []any
	for i, heading := range []string{"backward", "forward"} {
		if way == i+1 || way == 3 {
			rules = append(rules, map[string]any{"access_type": "denied", "when": map[string]any{"heading": heading}})
		}
	}
	return map[string]any{"subtype": "road", "class": class, "access_restrictions": rules}
}

func TestClassesAndDirectionsAreReadUnderAnyName(t *testing.T) {
	classes := []string{"primary", "primary", "residential", "residential", "living_street", "steps", "cycleway", "ferry"}
	dialects := []dialect{
		overture,
		coded("type", "ONEWAY", "", "FT", "TF", "N"),
		coded("road_type", "TrafDir", "TW", "FT", "TF", "NV"),
		coded("Class", "DIR_TRAVEL", "B", "F", "T", "N"),
		coded("", "x", "Both", "ft", "tf", "NV"),
		coded("kind", "direction", "Two-Way", "From-To", "To-From", "NV"),
		func(class string, way int) map[string]any {
			p := coded("FCLASS", "oneway", "B", "FT", "TF", "N")(strings.ToUpper(strings.ReplaceAll(class, "_", " ")), way)
			p["osm_id"] = "none"
			return p
		},
	}
	for seed := range uint64(tier.Pick(3, 12)) {
		profile := []string{Cars, Bicycles, Walking}[seed%3]
		network := func(write dialect) *Network {
			r := rand.New(rand.NewPCG(seed, 139))
			town := randomTown(r)
			for i := range town {
				way := []int{1, 2, 3, 0, 0, 0, 0, 0, 0}[i%9]
				town[i].properties = write(classes[r.IntN(len(classes))], way)
			}
			n, err := Options{Profile: profile}.Read(geoJSON(town, onPlane), nil)
			if err != nil {
				t.Fatal(err)
			}
			return n
		}
		want := network(coded("highway", "oneway", "no", "yes", "-1", "closed"))
		if slices.Contains(want.features, feature.RoadProperties) {
			t.Errorf("seed %d: plain tags are reported as %v", seed, want.features)
		}
		for i, write := range dialects {
			got := network(write)
			if fmt.Sprint(got.Junctions, got.Links) != fmt.Sprint(want.Junctions, want.Links) ||
				got.doubts.List != nil || !slices.Contains(got.features, feature.RoadProperties) {
				t.Errorf("seed %d, dialect %d: got %.300s, %v and %v, want %.300s",
					seed, i, got.describe(), got.doubts.List, got.features, want.describe())
			}
		}
	}
}

// linesWith returns a row of lines, each with one value of a property and with further properties.
func linesWith(property, values, more string) []byte {
	var lines []string
	for i, value := range strings.Split(values, ",") {
		lines = append(lines, fmt.Sprintf(`%d1 %d1 %q: %q %s`, i, i+1, property, value, more))
	}
	return drawn(lines...)
}

func TestUnclearPropertiesAreRefusedAndOthersAreNot(t *testing.T) {
	const osmID = `, "osm_id": 7`
	for _, c := range []struct{ profile, property, values, more, want string }{
		{Cars, "feature_desc", "Local,Major Railway,Trail", "", `{Local: "?", Major Railway: "?", Trail: "?"}`},
		{Cars, "x", "Local,Stairs", "", "not for cars"},
		{Cars, "mtfcc", "S1400,S1710", "", "not for cars"},
		{Cars, "type", "primary,local,footway", "", `{headings: {type: highway}, values: {highway: {local: "?"}}}`},
		{Cars, "railway", "rail,", "", "not for cars"},
		{Cars, "type", "rail,rail", osmID, "not for cars"},
		{Cars, "type", "footway,path", "", "no roads for cars"},
		{Cars, "type", "primary,service", `, "use": "residential"`, `"type" or "use" seems to give the classes`},
		{Cars, "fclass", "1,2", "", `{headings: {fclass: highway}, values: {highway: {1: "?", 2: "?"}}}`},
		{Cars, "fclass", "Residential,Residential,Arterial", "", `{Arterial: "?"}`},
		{Walking, "class", "Local,Freeway", "", "not for walking"},
		{Walking, "class", "Local,Trail", "", ""},
		{Cars, "class", "Local,Freeway", "", ""},
		{Cars, "streettype", "Ave,Trail", "", ""},
		{Cars, "name", "River,Trail", "", ""},
		{Cars, "full", "River Road,Oregon Trail", "", ""},
		{Cars, "bike_type", "Bike Path,Lane", "", ""},

		{Cars, "oneway", "T,F", "", `{F: "?", T: "?"}`},
		{Cars, "oneway", "T,F", `, "fclass": "primary"`, ""},
		{Cars, "oneway", "FT,TF,N", "", `{values: {oneway: {N: "?"}}}`},
		{Cars, "oneway", "FT,X", "", `{values: {oneway: {X: "?"}}}`},
		{Cars, "oneway", "1,2,3", osmID, `{1: "?", 2: "?", 3: "?"}`},
		{Cars, "oneway", "Y,N", `, "oneway_dir": "NE"`, `"oneway_dir" seems to give`},
		{Cars, "oneway", "yes,no", `, "dir": "TF"`, `"dir" seems to give`},
		{Cars, "direction", "F,B", "", `{B: "?", F: "?"}`},
		{Cars, "bike_dir", "FT,TF", "", `"bike_dir" seems to give`},
		{Cars, "speed_limit", "25,30", osmID, "maxspeed (UNIT)"},
		{Cars, "Cap_AB", "900,800", `, "Cap_BA": 700`, `{cap_ab: "capacity:forward", cap_ba: "capacity:backward"}`},
		{Cars, "Lanes_AB", "0,2", "", `{"lanes:forward": {0: "?"}}`},
		{Cars, "link_cap", "900,800", "", `{link_cap: capacity}`},
		{Cars, "CAP", "20121,20122", "", ""},
		{Walking, "Cap_AB", "900,800", "", ""},
		{Cars, "direction", "clockwise,", osmID, ""},
	} {
		n := read(t, c.profile, linesWith(c.property, c.values, c.more))
		got := n.doubts.Text() + n.doubts.Help("")
		if (n.doubts.List == nil) != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%v: got %s", c, got)
		}
	}
}

func TestTheCodeNClosesAStreetOrOpensBothWays(t *testing.T) {
	for _, c := range []struct{ property, values, want string }{
		{"oneway", "N,,,FT", "closed,,,yes"},
		{"oneway", "FT,N,N,N", "yes,no,no,no"},
		{"ONE_WAY", "Y,N,", "yes,no,"},
	} {
		got := read(t, Cars, linesWith(c.property, c.values, ""))
		if got.capacities() != read(t, Cars, linesWith("oneway", c.want, "")).capacities() || got.doubts.List != nil {
			t.Errorf("%s: got %s and %v, want %s", c.values, got.capacities(), got.doubts.List, c.want)
		}
	}
}

func TestLinesThatAreDirectionsAreRefusedUntilTheMappingSaysSo(t *testing.T) {
	f, err := geodata.Read(drawn(`11 12`, `12 11`, `12 13`), true)
	if err != nil {
		t.Fatal(err)
	}
	for answer, want := range map[string]string{"": `{values: {oneway: {"": "?"}}}`, "?": "cannot mean",
		"yes": "1>2 1x1800, 2>1 1x1800, 2>3 1x1800", "no": "1>2 1x1800, 2>1 1x1800",
	} {
		var m Mapping
		if answer != "" {
			m.Replace("oneway", "", answer)
		}
		n, err := Options{Profile: Cars, Earth: true}.FromLines(f, m)
		if err != nil {
			t.Fatal(err)
		}
		got := n.doubts.Text() + n.doubts.Help("")
		if n.doubts.List == nil {
			got = n.capacities()
		}
		if !strings.HasSuffix(got, want) && !strings.Contains(n.doubts.Text(), want) {
			t.Errorf("%q: got %s, want %s", answer, got, want)
		}
	}
}

func TestEachDirectionOfALineHasItsOwnCapacity(t *testing.T) {
	n := read(t, Cars, drawn(`11 12 "capacity:forward": 900, "capacity:backward": 700`,
		`12 13 "capacity:forward": 500, "capacity:backward": 0`))
	if got, want := n.capacities(), "1>2 1x900, 2>1 1x700, 2>3 1x500"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

const overtureRoad = `11 21 31 "subtype": "road", "class": "primary", "names": {"primary": "A"}`

func TestOverturesRulesAreReadLikeTags(t *testing.T) {
	const ring = `11 19 39 31 "subtype": "road", "class": "primary"`
	denied := func(when string) string { return `{"access_type": "denied", "when": {` + when + `}}` }
	allowed := func(when string) string { return `{"access_type": "allowed", "when": {` + when + `}}` }
	access := func(rules ...string) string { return `"access_restrictions": [` + strings.Join(rules, ",") + "]" }
	for rules, tags := range map[string][2]string{
		access(denied(`"mode": ["motor_vehicle"]`)):     {`"motor_vehicle": "no"`},
		access(denied(`"during": "Mo"`)):                {`"x": 1`},
		access(allowed(`"using": ["at_destination"]`)):  {`"access": "destination"`},
		access(allowed(`"recognized": ["as_private"]`)): {`"access": "private"`},
		access(denied(`"heading": "backward"`), allowed(`"heading": "backward", "mode": ["bicycle"]`)): {
			`"oneway": "yes", "oneway:bicycle": "no"`},
		`"road_flags": [{"values": ["is_bridge"]}]`: {`"bridge": "yes"`},
		`"speed_limits": [{"max_speed": {"value": 20, "unit": "mph"}, "between": [0.5, 1], "when": null}]`: {
			`"x": 1`, `"maxspeed": "20 mph"`},
	} {
		if tags[1] == "" {
			tags[1] = tags[0]
		}
		for _, profile := range []string{Cars, Bicycles, Walking} {
			const road = `"highway": "primary", "name": "A", `
			got := read(t, profile, drawn(overtureRoad+", "+rules, ring, `11 31 "subtype": "rail", "class": "tram"`))
			want := read(t, profile, drawn("11 21 "+road+tags[0], "21 31 "+road+tags[1], `11 19 39 31 "highway": "primary"`))
			if fmt.Sprint(got.Links) != fmt.Sprint(want.Links) || got.Warnings != nil {
				t.Errorf("%s, %s: got %v, want %v", profile, rules, got.Links, want.Links)
			}
		}
	}
	if n := read(t, Cars, drawn(overtureRoad+`, "access_restrictions": "[{'a': None}]"`)); !n.Warnings[0].Refuses {
		t.Errorf("got %v, want a refusal", n.Warnings)
	}
}

func FuzzProperties(f *testing.F) {
	f.Add(`"subtype": "road", "class": "primary", "speed_limits": [{"between": [0, 0.5]}]`, `"subtype": "water"`)
	f.Add(`"route": "ferry", "duration": "PT1H5M"`, `"type": "steps", "dir": "FT"`)
	f.Fuzz(func(t *testing.T, first, second string) {
		if n, err := (Options{Profile: Cars, Earth: true}).Read(drawn(`11 21 31 "a": 1,`+first, `22 21 "a": 1,`+second), nil); err == nil {
			check(t, n)
			n.doubts.Help("")
		}
	})
}
