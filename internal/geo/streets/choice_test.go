package streets

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/compat/ruleset"
)

func TestRoadsFollowTheNewestVersionsUnlessTheRunIsEarlier(t *testing.T) {
	const merged = `<osm><node id="1" version="1" lon="0" lat="0"/>
<node id="2" version="1" lon="0.001" lat="0"/><node id="2" version="2" lon="0.002" lat="0"/>
<way id="1"><nd ref="1"/><nd ref="2"/><tag k="highway" v="primary"/></way>
<relation id="1"><member type="way" ref="9" role="outer"/>
<tag k="type" v="multipolygon"/><tag k="natural" v="water"/></relation></osm>`
	for version, want := range map[ruleset.Version]string{
		ruleset.Latest:   "222 m, 1 warnings",
		ruleset.Original: "111 m, 0 warnings",
	} {
		earlier := version == ruleset.Original
		n, err := Options{Profile: Cars, Earth: true, Rules: ruleset.At(version)}.Read([]byte(merged), nil)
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
