package platforms_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

func TestSettingsGiveTheUnitsOfTNTP(t *testing.T) {
	const network = `<END OF METADATA>
~ from to capacity length time b power lanes ;
1 2 5 20 0.25 0.15 4 3 ;
2 1 5 20 0.25 0.15 4 3 ;
`
	for _, c := range []struct {
		settings        string
		seconds, metres float64
		warnings        int
	}{
		{"", 900 * (1 + 0.15*16), 20000, 3},
		{", time_unit: 1 min, length_unit: 1 ft, capacity_per: link, capacity_factor: 2",
			15 * 1.15, 20 * 0.3048, 0},
		{", time_unit: 1 h, length_unit: 1 mi, capacity_per: lane",
			900 * (1 + 0.15*16/81), 20 * 1609.344, 0},
	} {
		city := platformtest.New(t, platforms.Model(),
			"services: {city: {is: roads, file: n.tntp, matrix: m.csv, delays: functions"+c.settings+"}}",
			"n.tntp", network, "m.csv", "from,to,trips\n1,2,10\n")
		if warnings := city.Load().Warnings; len(warnings) != c.warnings {
			t.Errorf("%q: got %v, want %d warnings", c.settings, warnings, c.warnings)
		}
		r := city.Run()
		r.Expect("city.trip_time", c.seconds, 0.01)
		r.Expect("city.distance", 10*c.metres, 0.1)
	}
	table := town(t, "s,t,600,10,1800", "time_unit: 1 h", "")
	if warnings := fmt.Sprint(table.Load().Warnings); !strings.Contains(warnings, "not used") {
		t.Errorf("the warnings are %s, want one about the unused unit", warnings)
	}
}

func TestATripFromAnImpassableLinkHasNoRoute(t *testing.T) {
	const network = "<END OF METADATA>\n3 1 900 0 inf 0 0 ;\n1 2 900 1 1 0 0 ;\n"
	for _, delays := range []string{"queues", "functions"} {
		r := platformtest.New(t, platforms.Model(),
			"services: {city: {is: roads, file: n.tntp, matrix: m.csv, delays: "+delays+"}}",
			"n.tntp", network, "m.csv", "from,to,trips\n1,2,2\n3,2,1\n2,3,4\n").Run()
		r.Expect("city.arrived", 2, 0)
		r.Expect("city.without_route", 5, 0)
	}
}

func TestHeadingsOfAMatrixMayHaveAnyCase(t *testing.T) {
	const zones = "name,x (m),y (m)\nD,0,0\nHarbour,120,0\n"
	for _, matrix := range []string{
		",d,HARBOUR\nD,0,3\n",
		"Zone,D,harbour,TOTAL\nD,-,3,3\nHarbour,0,0,0\n",
		"FROM,To,TRIPS\nD,Harbour,3\n",
		"o,d,trips\nD,Harbour,3\n",
		"O,D,Trips\nD,Harbour,3\n",
	} {
		town(t, "s,t,600,10,1800", "matrix: m.csv, zones: z.csv", "", "m.csv", matrix, "z.csv", zones).
			Run().Expect("city.arrived", 3, 0)
	}
}

func TestCapacitiesMayBeHeadedAsVehiclesAnHour(t *testing.T) {
	for heading, capacity := range map[string]int{
		"capacity (veh/h)": 360, "Capacity [veh/hr]": 360, "capacity_vph": 360, "capacity (PCU/h)": 360,
		"capacity (vehicles/hour)": 360, "capacity_veh_per_hour": 360, "capacity (veh/min)": 6,
	} {
		platformtest.New(t, platforms.Model(), "services: {city: {is: roads, file: l.csv, trips: t.csv}}",
			"l.csv", fmt.Sprintf("from,to,length (m),free_time (s),%s\ns,t,600,60,%d\n", heading, capacity),
			"t.csv", tripsHeader+steadyTrips("s", 2, 0)).Run().Expect("city.trip_time", 65, 0.01)
	}
}

func TestNamesMatchInBothFormsOfUnicode(t *testing.T) {
	forms := []string{"T\u00f6\u00f6l\u00f6", "To\u0308o\u0308lo\u0308"}
	for i, name := range forms {
		other := forms[1-i]
		feature := func(name, kind, coordinates string) string {
			return fmt.Sprintf(`{"type": "Feature", "properties": {"name": "%s"},
				"geometry": {"type": "%s", "coordinates": %s}}`, name, kind, coordinates)
		}
		collection := func(a, b string) string {
			return `{"type": "FeatureCollection", "features": [` + a + "," + b + "]}"
		}
		files := []string{
			"l.csv", "from,to,length (m)\n" + name + ",t,600\n",
			"n.geojson", collection(feature(other, "Point", "[0,0]"), feature("t", "Point", "[600,0]")),
			"z.geojson", collection(feature(other, "Polygon", "[[[-9,-9],[9,-9],[0,9],[-9,-9]]]"),
				feature("t", "Polygon", "[[[591,-9],[609,-9],[600,9],[591,-9]]]")),
			"pairs.csv", "from,to,trips\n" + name + ",t,1\n",
			"square.csv", "," + name + ",t\n" + other + ",0,1\n",
		}
		for _, demand := range []string{"matrix: square.csv", "matrix: pairs.csv, zones: z.geojson"} {
			platformtest.New(t, platforms.Model(),
				"services: {city: {is: roads, file: l.csv, nodes: n.geojson, "+demand+"}}",
				files...).Run().Expect("city.arrived", 1, 0)
		}
	}
}
