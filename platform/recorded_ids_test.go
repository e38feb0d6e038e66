package platform_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
)

// busesCase has two reports of each of two buses. cells holds the first two cells of each row.
func busesCase(t *testing.T, headings string, cells [4]string, mapping string) *platformtest.Case {
	table := headings + ",time (s),lat,lon\n"
	for i, first := range cells {
		table += fmt.Sprintf("%s,%d,48.00%d,16\n", first, 60*i, i)
	}
	return platformtest.New(t, dataModel(), `
end: 1 h
space: {kind: earth}
templates: {bus: {rules: [{on: start, do: count(buses)}]}}
platforms: [{template: bus, tracks: t.csv}]
`+mapping, "t.csv", table)
}

func TestTwoHeadingsThatCouldBeTheIDAreRefused(t *testing.T) {
	numbered := [4]string{"1,a", "2,b", "3,a", "4,b"}
	for _, heading := range []string{"vehicle_id", "DeviceID", "bus", "name"} {
		line := "t.csv: {headings: {" + heading + ": id}}"
		busesCase(t, "id,"+heading, numbered, "").Refused(line)
		mapped := busesCase(t, "id,"+heading, numbered, "mappings: {"+line+"}")
		mapped.Run().Expect("buses", 2, 0)
		if warnings := fmt.Sprint(mapped.Load().Warnings); strings.Contains(warnings, "id: name") {
			t.Errorf("the row's number is proposed as the name: %s", warnings)
		}
	}
	busesCase(t, "id,vehicle_id", numbered, "mappings: {t.csv: {headings: {id: id}}}").Run().Expect("buses", 4, 0)
	busesCase(t, "track_id,vehicle_id", [4]string{"1,a", "1,a", "2,a", "2,a"}, "").Refused(`"track_id" and "vehicle_id"`)
}

func TestAnIDBesideItsLabelsIsClear(t *testing.T) {
	for headings, cells := range map[string][4]string{
		"id,vehicle_id":   {"1,a", "2,b", "1,a", "2,b"},
		"icao24,callsign": {"1,a", "2,b", "1,c", "2,b"},
		"id,route_name":   {"1,a", "2,a", "1,a", "2,a"},
		"id,route_id":     {"1,a", "2,a", "1,a", "2,a"},
	} {
		busesCase(t, headings, cells, "").Run().Expect("buses", 2, 0)
	}
}
