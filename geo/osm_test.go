package geo_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/geo"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

func TestAnAreaWarnsOfAChosenObjectWithoutAShape(t *testing.T) {
	const export = `<osm><way id="1"><nd lon="0" lat="0"/><nd lon="0.1" lat="0"/>
<nd lon="0" lat="0.1"/><nd lon="0" lat="0"/><tag k="natural" v="water"/></way>
<way id="2"><center lon="1" lat="1"/><tag k="natural" v="water"/></way></osm>`
	dir := t.TempDir()
	for name, text := range map[string]string{
		"map.osm": export,
		"s.yaml":  "model: survey\nend: 1 s\nspace: {kind: earth}\nparams: {land: map.osm}\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	options := survey(func(b *sim.Builder, land sim.File) error {
		_, err := geo.ReadArea(b, land, geo.Where{Key: "natural"})
		return err
	})
	s, err := scenario.Load(filepath.Join(dir, "s.yaml"), options)
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(s.Program.Warnings); !strings.Contains(got, "way/2: the file has only") {
		t.Errorf("got the warnings %q, want one that names way 2", got)
	}
}
