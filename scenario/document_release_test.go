package scenario

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestAReleasedTableIsParsedOnceMoreFromTheSameBytes(t *testing.T) {
	type row struct {
		Name string `col:"name"`
	}
	dir := t.TempDir()
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("s.yaml", "model: harbour\nend: 1 s\ntugs: tugs.csv")
	write("tugs.csv", "name\n"+strings.Repeat("tug\n", manyRows))
	var reads [3][]row
	model := sim.Define(sim.Model{Name: "harbour", Version: 1}, func(b *sim.Builder, p *askingParams) error {
		sim.Add(sim.DefineKind[int](b, "tug", ""), sim.Vec{}, 0)
		for i := range reads {
			if table, ok := p.doc.Section("tugs").Table(reflect.TypeFor[row]()); ok {
				table.Release()
				reads[i] = table.Rows.Interface().([]row)
			}
			write("tugs.csv", "name\nbarge\n")
		}
		return nil
	})
	if _, _, err := LoadAsRun(filepath.Join(dir, "s.yaml"), Options{Models: []sim.Model{model}}); err != nil {
		t.Fatal(err)
	}
	if len(reads[0]) != manyRows || !reflect.DeepEqual(reads[0], reads[1]) {
		t.Fatalf("the table has %d rows, and then %d", len(reads[0]), len(reads[1]))
	}
	if &reads[0][0] == &reads[1][0] || &reads[1][0] != &reads[2][0] {
		t.Error("want new rows for the second read, and the same for the third")
	}
}
