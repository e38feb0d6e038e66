package scenario

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

type quayRow struct {
	Name   string  `col:"name"`
	Cranes int     `col:"cranes" default:"1" usual_max:"12"`
	Fee    float64 `col:"fee" default:"0" min:"0" needs:"charges"`
	Since  int     `col:"since" default:"1990"`
}

// loadQuays returns the refusal of a table, or "". more is added to the scenario.
func loadQuays(t *testing.T, cache *TableCache, table, more string) string {
	t.Helper()
	type params struct {
		Quays   []quayRow `table:"yes"`
		Charges bool      `default:"false"`
	}
	model := sim.Define(sim.Model{Name: "port"}, func(b *sim.Builder, p *params) error {
		sim.Add(sim.DefineKind[int](b, "quay", ""), sim.Vec{}, 0)
		return nil
	})
	dir := writeFiles(t, map[string]string{"s.yaml": "model: port\nend: 1 s\n" + more, "t.csv": table})
	options := Options{Models: []sim.Model{model}, Cache: cache, Set: []string{"params.quays=" + filepath.Join(dir, "t.csv")}}
	path := filepath.Join(dir, "s.yaml")
	var err error
	if strings.HasPrefix(more, "sweep") {
		_, err = openTemplate(diskSource{path}, path, bytesOf(t, path), options)
	} else {
		_, err = Load(path, options)
	}
	if err != nil {
		return err.Error()
	}
	return ""
}

func TestAnExtraColumnIsRefusedOnlyIfItMayBeAMissingOneThatTheRunUses(t *testing.T) {
	const charging = "params: {charges: true}"
	cache := new(TableCache)
	for _, c := range []struct{ table, more, want string }{
		{"name,since,hoists\na,2000,3", "", "missing: cranes"},
		{"name,since,hoists\na,2000,n/a\nb,2000,3\nc,2000,many\nd,2000,2", "", "missing: cranes"},
		{"name,since,remark\na,2000,3\nb,2000,old\nc,2000,new", "", ""},
		{"name,since,workers\na,2000,300", "", ""},
		{"name,since,workers\na,2000,300", charging, "missing: fee"},
		{"name,since,workers\na,2000,300", "sweep: {vary: {params.charges: [false, true]}}", "missing: fee"},
		{"name,since,workers\na,2000,300", "sweep: {replications: 2}", ""},
		{"name,since,YearBuilt\na,2000,1987", charging, ""},
		{"name,since,dues per year\na,2000,1987", charging, "missing: fee"},
		{"name,since,year_total\na,2000,350", charging, "missing: fee"},
		{"name,cranes,fee,year\na,1,1,1987", "", "missing: since"},
		{"name,since,QuayID,zip,quay_type,lat\na,2000,1,20457,2,53.54", charging, ""},
		{"name,hoists\na,3", "mappings: {params.quays: {headings: {hoists: COLUMN}}}", "still has the blank"},
	} {
		got := loadQuays(t, cache, c.table, c.more)
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%q with %q: got %q, want %q", c.table, c.more, got, c.want)
		}
	}
}

// The oracle is the table before it was changed: labels that are added change nothing, and a column
// that gets another heading is lost if the run has used it.
func TestAddedLabelsAreAcceptedAndRenamedColumnsAreRefused(t *testing.T) {
	for seed, end := tier.Seeds(40); seed < end; seed++ {
		r := rand.New(rand.NewPCG(seed, 8))
		cranes, fee := oneOf(r, "cranes", "cranes", "hoists", ""), oneOf(r, "fee", "dues", "")
		charges := r.IntN(2) == 0
		columns := []struct {
			heading string
			cell    func(row int) any
		}{
			{"name", func(row int) any { return fmt.Sprint("q", row) }},
			{"since", func(int) any { return 2000 }},
			{cranes, func(int) any { return 5 + r.IntN(3) }},
			{fee, func(int) any { return 20.5 + float64(r.IntN(9)) }},
			{oneOf(r, "year_built", "Opened", ""), func(int) any { return 1900 + r.IntN(120) }},
			{oneOf(r, "OBJECTID", "quayId", "type code", ""), func(row int) any { return row + 1 }},
		}
		lines := make([][]string, 2+r.IntN(9))
		for _, c := range columns {
			for row := 0; c.heading != "" && row < len(lines); row++ {
				text := c.heading
				if row > 0 {
					text = fmt.Sprint(c.cell(row))
				}
				lines[row] = append(lines[row], text)
			}
		}
		got := loadQuays(t, nil, joinedRows(lines), fmt.Sprintf("params: {charges: %t}", charges))
		if isLost := cranes == "hoists" || (fee == "dues" && charges); isLost != (got != "") {
			t.Fatalf("seed %d, charges %t:\n%s\ngot %q", seed, charges, joinedRows(lines), got)
		}
	}
}
