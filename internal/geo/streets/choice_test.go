package streets

import (
	"fmt"
	"strings"
	"testing"
)

func TestRoadsFollowTheNewestVersionsUnlessTheRunIsEarlier(t *testing.T) {
	const merged = `<osm><node id="1" version="1" lon="0" lat="0"/>
<node id="2" version="1" lon="0.001" lat="0"/><node id="2" version="2" lon="0.002" lat="0"/>
<way id="1"><nd ref="1"/><nd ref="2"/><tag k="highway" v="primary"/></way>
<relation id="1"><member type="way" ref="9" role="outer"/>
<tag k="type" v="multipolygon"/><tag k="natural" v="water"/></relation></osm>`
	for earlier, want := range map[bool]string{false: "222 m, 1 warnings", true: "111 m, 0 warnings"} {
		n, err := Options{Profile: Cars, Earth: true, Earlier: earlier}.Read([]byte(merged), nil)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(fmt.Sprint(n.Notes), "cut off or malformed: 1") {
			t.Errorf("the notes %q do not count the lake", n.Notes)
		}
		got := fmt.Sprintf("%.0f m, %d warnings", n.Links[0].Length, len(n.Warnings))
		if got != want || !earlier && !strings.Contains(n.Warnings[0].Text, "several versions") {
			t.Errorf("earlier %v: got %s (%v), want %s", earlier, got, n.Warnings, want)
		}
	}
}
