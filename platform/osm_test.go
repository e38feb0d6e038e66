package platform_test

import (
	"fmt"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
)

// overpassExport has a pond, a lake that lacks a member, and two clinics, one with only its centre.
const overpassExport = `<osm>
<node id="1" lon="8" lat="47"><tag k="amenity" v="clinic"/></node>
<node id="2" lon="8.001" lat="47"/><node id="3" lon="8.001" lat="47.001"/>
<way id="1"><nd ref="1"/><nd ref="2"/><nd ref="3"/><nd ref="1"/>
<tag k="natural" v="water"/><tag k="name" v="Pond"/></way>
<way id="2"><center lon="8" lat="47.1"/><nd ref="8"/><nd ref="9"/><tag k="amenity" v="clinic"/></way>
<relation id="7"><member type="way" ref="5" role="outer"/>
<tag k="type" v="multipolygon"/><tag k="natural" v="water"/></relation>
</osm>`

func TestChosenObjectsOfOpenStreetMapAreUsedOrNamed(t *testing.T) {
	choosing := func(choice string) *platformtest.Case {
		return platformtest.New(t, dataModel(), fmt.Sprintf(`
end: 1 s
space: {kind: earth}
areas: {wet: {file: map.osm, %s}}
templates: {t: {rules: [{on: start, do: "observe(dry, 0 if inside(wet) else 1)"}]}}
platforms: [{template: t, at: {file: map.osm, where: {amenity: clinic}}}]
`, choice), "map.osm", overpassExport)
	}
	expectWarnings(t, choosing("where: {natural: water}"), "relation/7: part of it is missing")
	if got := choosing("feature: Pond").Load().Warnings; len(got) > 0 {
		t.Errorf("the pond alone gets the warnings %v", got)
	}
	choosing("feature: Pond").Run().Expect("dry.count", 2, 0)
}
