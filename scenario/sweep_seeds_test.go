package scenario

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// packedSweep packs the sweep at path, and opens the bundle.
func packedSweep(t *testing.T, path string, vary ...string) ([]byte, *Template) {
	t.Helper()
	o := Options{Models: testModels(), Vary: vary}
	bundle, err := PackSweep(path, o)
	if err != nil {
		t.Fatal(err)
	}
	s, err := OpenTemplate(bundle, o)
	if err != nil {
		t.Fatal(err)
	}
	return bundle, s
}

func TestAlternativesShareTheirSeedsAndAsRunSaysSo(t *testing.T) {
	const list, ranged = "vary: {params.radars: [1, 2]}", "vary: {params.share: {from: 0, to: 1}}"
	for _, c := range []struct {
		section string
		// common is Sweep.Common, and earlier what it was up to release 1.4.
		common, earlier bool
		written         string
	}{
		{list, true, false, "true"},
		{"table: points.csv", true, false, "true"},
		{"common: false, " + list, false, false, "false"},
		{"common: true, " + list, true, true, "true"},
		{"design: sobol, points: 4, " + ranged, false, false, "false"},
		{"design: latin, points: 4, " + list, false, false, "false"},
		{"design: latin, points: 4, common: true, " + ranged, true, true, "true"},
		{"design: morris, points: 4, " + ranged, false, false, ""},
		{"fit: {minimize: x}, " + ranged, true, true, ""},
		{"replications: 2", false, false, ""},
	} {
		dir := writeFiles(t, map[string]string{
			"s.yaml": plainParam + "sweep: {" + c.section + "}\n", "points.csv": "radars\n1\n2\n",
		})
		bundle, s := packedSweep(t, filepath.Join(dir, "s.yaml"))
		a, err := BundleAsRun(bundle, Options{Models: testModels()})
		if err != nil {
			t.Fatal(err)
		}
		path, text := writeAsRun(t, a)
		key := regexp.MustCompile(`  common: (\w+)\n`)
		if written := key.ReplaceAllString(key.FindString(text), "$1"); written != c.written {
			t.Errorf("%s: as-run.yaml has common %q", c.section, written)
		}
		_, again := packedSweep(t, path)
		if s.Sweep.Common != c.common || again.Sweep.Common != c.common || s.KeepsSeeds || again.KeepsSeeds {
			t.Errorf("%s: common is %t, and from as-run.yaml %t", c.section, s.Sweep.Common, again.Sweep.Common)
		}
		if !strings.Contains(c.section, "common") { // as an earlier release has written it
			if err := os.WriteFile(path, []byte(key.ReplaceAllString(text, "")), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if _, old := packedSweep(t, path); old.Sweep.Common != c.earlier || old.KeepsSeeds != (c.common != c.earlier) {
			t.Errorf("%s: from an earlier as-run.yaml, common is %t", c.section, old.Sweep.Common)
		}
	}
}

func TestAFamilyDependsOnNoVariedValueButOnAllOthers(t *testing.T) {
	const header = "iata,latitude,longitude\n"
	const text = plainParam + "space: {kind: plane, max: [90 km, 90 km]}\n"
	dir := writeFiles(t, map[string]string{
		"s.yaml": text, "higher.yaml": strings.Replace(text, "90 km]", "91 km]", 1),
		"a.csv": header + "A,1,2\n", "b.csv": header + "B,3,4\n",
	})
	for _, c := range [][3]string{
		{"params.airports", "a.csv", "b.csv"},
		{"params.report[1]", "2", "3"},
		{"space.max.0", "50 km", "60 km"},
	} {
		path := filepath.Join(dir, "s.yaml")
		paths := []string{c[0], "end"}
		_, both := packedSweep(t, path, c[0]+"="+c[1]+","+c[2], "end=1 s")
		_, second := packedSweep(t, path, "end=1 s", c[0]+"="+c[2])
		_, higher := packedSweep(t, filepath.Join(dir, "higher.yaml"), "end=1 s", c[0]+"="+c[2])
		if both.Family() != second.Family() || both.Family() == higher.Family() {
			t.Errorf("%s: the family follows a varied value, or not a fixed one", c[0])
		}
		if hash := second.PointHash(0, paths); hash != both.PointHash(1, paths) || hash == both.PointHash(0, paths) {
			t.Errorf("%s: the hash of a point does not follow its values", c[0])
		}
	}
}
