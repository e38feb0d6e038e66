package streets

import (
	"fmt"
	"strings"
	"testing"
)

func TestRoadsFollowTheNewestVersions(t *testing.T) {
	const merged = `<osm><node id="1" version="1" lon="0" lat="0"/>
<node id="2" version="1" lon="0.001" lat="0"/><node id="2" version="2" lon="0.002" lat="0"/>
<way id="1"><nd ref="1"/><nd ref="2"/><tag k="highway" v="primary"/></way>
<relation id="1"><member type="way" ref="9" role="outer"/>
<tag k="type" v="multipolygon"/><tag k="natural" v="water"/></relation></osm>`
	n, err := Options{Profile: Cars, Earth: true}.Read([]byte(merged), nil)
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(fmt.Sprint(n.Notes), "cut off or malformed: 1") {
		t.Errorf("the notes %q do not count the lake", n.Notes)
	}
	got := fmt.Sprintf("%.0f m, %d warnings", n.Links[0].Length, len(n.Warnings))
	if want := "222 m, 1 warnings"; got != want || !strings.Contains(n.Warnings[0].Text, "several versions") {
		t.Errorf("got %s (%v), want %s", got, n.Warnings, want)
	}
}
