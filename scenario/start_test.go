package scenario

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

// repacked packs a tower scenario, and returns the bundle before and after a change.
func repacked(t *testing.T, text string, change func(*bundleSource)) (path string, fresh, changed []byte) {
	path = filepath.Join(writeFiles(t, map[string]string{"s.yaml": "model: tower\nparams: {plain: 1}\n" + text}), "s.yaml")
	fresh = mustPack(t, path, Options{Models: testModels()}).Data
	b, err := unpack(fresh, true)
	if err == nil {
		change(b)
		changed, err = b.pack()
	}
	if err != nil {
		t.Fatal(err)
	}
	return path, fresh, changed
}

// endsOfStoredRun returns the end of a run as it is resumed and as it is forked.
func endsOfStoredRun(t *testing.T, path string, fresh, run []byte) []sim.Time {
	o := Options{Models: testModels()}
	if _, err := Match(Identity{Bundle: run}, Identity{Bundle: fresh, Options: o}, SameResults); err != nil {
		t.Errorf("the command does not match its run: %v", err)
	}
	resumed, err := LoadBundle(run, o)
	if err != nil {
		t.Fatal(err)
	}
	forked := mustPack(t, path, Options{Models: o.Models, Continues: run})
	onNode, err := LoadBundle(forked.Data, o)
	if err != nil {
		t.Fatal(err)
	}
	return []sim.Time{resumed.Program.End, forked.Scenario.Program.End, onNode.Program.End}
}

func TestARunKeepsTheOffsetsOfItsZone(t *testing.T) {
	const file = zoneFilePrefix + "Europe/Berlin"
	path, fresh, run := repacked(t, "start: 2026-03-28 12:00 Europe/Berlin\nend: 2026-03-29 12:00", func(b *bundleSource) {
		const spring = "2026-03-29T01:00:00Z "
		b.files[file] = []byte(strings.Replace(string(b.files[file]), spring+"7200", spring+"5400", 1))
	})
	o := Options{Models: testModels()}
	asRun, err := BundleAsRun(run, o)
	if err != nil {
		t.Fatal(err)
	}
	written, _ := writeAsRun(t, asRun)
	repeated, _ := mustLoadAsRun(t, written, o)
	for i, end := range append(endsOfStoredRun(t, path, fresh, run), repeated.Program.End) {
		if end != sim.Time(23*sim.Hour+30*sim.Minute) {
			t.Errorf("way %d: the run ends at %v", i, end)
		}
	}
	if s, _ := mustLoadAsRun(t, path, o); s.Program.End != sim.Time(23*sim.Hour) {
		t.Errorf("a new run ends at %v", s.Program.End)
	}
}

func TestARunOfAnEarlierReleaseKeepsItsEnd(t *testing.T) {
	path, fresh, run := repacked(t, "start: 2026-03-28 06:00\nend: '14:00'", func(b *bundleSource) {
		b.index.Defaults.WallClock = false
	})
	for want, bundle := range map[sim.Duration][]byte{14 * sim.Hour: run, 8 * sim.Hour: fresh} {
		for i, end := range endsOfStoredRun(t, path, fresh, bundle) {
			if end != sim.Time(want) {
				t.Errorf("way %d: the run ends at %v, not at %v", i, end, want)
			}
		}
	}
}
