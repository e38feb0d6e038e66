package scenario

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/textfile"
)

func TestOnlyStoredTablesAreReadInAGuessedEncoding(t *testing.T) {
	western := strings.Replace(cleanTable, "É", "\xc9", 1)
	unmarked := strings.Join(strings.Split(western, ""), "\x00") + "\x00"
	// A stream reads a table of more than 1 MiB in pieces.
	long := strings.Replace(western, "\xc9", strings.Repeat("# a comment\n", 100_000)+"\xc9", 1)
	for table, refusal := range map[string]string{
		western: "t:3:1: rows: byte 0xc9", unmarked: "t:1:2: rows: the text has a zero byte", long: "t:100003:1: rows: byte 0xc9",
	} {
		for _, typ := range []reflect.Type{reflect.TypeFor[[]airport](), reflect.TypeFor[sim.Rows[airport]]()} {
			f, err := newField(reflect.StructField{Name: "Rows", Type: typ, Tag: `table:"yes"`}, "param")
			if err != nil {
				t.Fatal(err)
			}
			cache, rows := new(TableCache), reflect.New(typ).Elem()
			bind := func(rules ruleset.Version) error {
				b := &binder{files: &bundleSource{tolerant: true, files: map[string][]byte{"t": []byte(table)}},
					paramSet: paramSet{tables: map[string]*tableFile{}}, options: Options{Rules: rules, Cache: cache}}
				b.bindTable(f, "rows", &node{Text: "t"}, rows)
				return b.err()
			}
			if err := bind(ruleset.Spared); err != nil {
				t.Fatalf("%v, stored: %v", typ, err)
			}
			got, _ := rows.Interface().([]airport)
			if streamed, ok := rows.Interface().(sim.Rows[airport]); ok {
				for _, row := range streamed.All() {
					got = append(got, row)
				}
			}
			if len(got) != 2 || got[1] != (airport{"É", 89, 4, 12000, ""}) {
				t.Errorf("%v, stored: got %v", typ, got)
			}
			err = bind(0)
			said := fmt.Sprint(err)
			if !RefusesOnlyNewWork(err) || !strings.HasPrefix(said, refusal) || strings.Contains(said, "\n") || !strings.Contains(said, "CSV UTF-8") {
				t.Errorf("%v, new: got %v, want only %s", typ, err, refusal)
			}
		}
	}
}

func TestOnlyAStoredScenarioAndItsFilesAreReadInAGuessedEncoding(t *testing.T) {
	type params struct{ Names, Raw sim.File }
	const raw = "\xe9\x01\x00"
	var names string
	model := sim.Define(sim.Model{Name: "names"}, func(b *sim.Builder, p *params) error {
		text, err := textfile.Decode(p.Names.Data)
		if names = string(text); string(p.Raw.Data) != raw {
			t.Errorf("the binary file has become %q", p.Raw.Data)
		}
		sim.Add(sim.DefineKind[towerState](b, "thing", ""), sim.Vec{}, towerState{})
		return err
	})
	hashes := map[[32]byte]bool{}
	for _, c := range []struct{ title, names string }{{"caf\xe9", "Zürich"}, {"café", "Z\xfcrich"}} {
		files := &bundleSource{tolerant: true, files: map[string][]byte{"n": []byte(c.names), "r": []byte(raw)}}
		text := []byte("model: names\nend: 1 s\nparams: {names: n, raw: r}\ntitle: " + c.title)
		o := Options{Models: []sim.Model{model}}
		if _, err := loadFrom(files, "s.yaml", text, o); !RefusesOnlyNewWork(err) || !strings.Contains(err.Error(), "iconv") {
			t.Errorf("%q, new: %v", c, err)
		}
		o.Rules = ruleset.Spared
		s, err := loadFrom(files, "s.yaml", text, o)
		if err != nil || s.Title != "café" || names != "Zürich" {
			t.Fatalf("%q, stored: got %q and %v", c, names, err)
		}
		hashes[s.Hash] = true
	}
	if len(hashes) != 2 {
		t.Error("the hash is that of the converted file, so a stored run would not be recognised")
	}
}
