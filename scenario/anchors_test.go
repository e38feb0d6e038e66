package scenario

import (
	"path/filepath"
	"testing"
)

func TestAnchorsHaveTheHashOfTheWrittenOutScenario(t *testing.T) {
	dir := writeFiles(t, map[string]string{
		"anchors.yaml": "model: tower\nparams:\n  <<: {plain: &n 2, radars: 9}\n  radars: *n\n  report: [*n, *n]\n",
		"written.yaml": "model: tower\nparams: {plain: 2, radars: 2, report: [2, 2]}\n",
	})
	plain := Options{Models: testModels()}
	path := filepath.Join(dir, "anchors.yaml")
	for _, set := range [][]string{nil, {"params.plain=4"}, {"params.report.1=4"}} {
		o := Options{Models: testModels(), Set: set}
		want, _ := mustLoadAsRun(t, filepath.Join(dir, "written.yaml"), o)
		got, a := mustLoadAsRun(t, path, o)
		asRun, _ := writeAsRun(t, a)
		repeated, _ := mustLoadAsRun(t, asRun, plain)
		packed, err := LoadBundle(mustPack(t, path, o).Data, o)
		if err != nil {
			t.Fatal(err)
		}
		if got.Hash != want.Hash || repeated.Hash != want.Hash || packed.Hash != want.Hash {
			t.Errorf("with %v: got %v, as run %v, in a bundle %v; want %v", set, got.Hash, repeated.Hash, packed.Hash, want.Hash)
		}
	}
}
