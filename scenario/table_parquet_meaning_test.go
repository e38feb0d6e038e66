package scenario

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"
	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/sim"
)

const frames = "testdata/parquet/frames"

// frameRow declares the columns of frame.csv in frames.
type frameRow struct {
	Seats int          `col:"seats" optional:"yes"`
	Wait  float64      `col:"wait" unit:"h" optional:"yes"`
	Walk  sim.Duration `col:"walk" optional:"yes"`
	Rest  sim.Duration `col:"rest" optional:"yes"`
	Work  sim.Duration `col:"work" optional:"yes"`
	Opens sim.Duration `col:"opens" time:"point" optional:"yes"`
}

func TestParquetFramesEqualTheirCSV(t *testing.T) {
	want, plain := rowsOf[frameRow](t, bytesOf(t, frames, "frame.csv"))
	long := 50 * sim.Hour
	if len(want) != 4 || want[0] != (frameRow{40, 50, long, long + sim.Second/4, long, 30 * sim.Minute}) {
		t.Fatalf("got %v, %v", want, plain.err())
	}
	for _, name := range []string{"pyarrow", "fastparquet", "int96", "polars"} {
		data := bytesOf(t, frames, name+".parquet")
		got, r := rowsOf[frameRow](t, data)
		if !slices.Equal(got, want) || !slices.Equal(warningTexts(r), warningTexts(plain)) {
			t.Errorf("%s: got %v, %+v\nwant %v, %+v", name, got, r, want, plain)
		}
		if streamed, _ := sameAsSlice[frameRow](t, name, data); !slices.Equal(streamed, want) {
			t.Errorf("%s: streamed %v", name, streamed)
		}
	}
}

func TestParquetIndexOfLabelsWithoutANameIsReportedAsInCSV(t *testing.T) {
	want, plain := rowsOf[frameRow](t, bytesOf(t, frames, "labelled.csv"))
	got, r := rowsOf[frameRow](t, bytesOf(t, frames, "labelled.parquet"))
	if len(got) != 4 || !slices.Equal(got, want) || len(r.warnings) != 1 || !slices.Equal(warningTexts(r), warningTexts(plain)) {
		t.Errorf("got %v, %+v\nwant %v, %+v", got, r, want, plain)
	}
}

func TestParquetIntervalIsADurationUnlessItHasMonths(t *testing.T) {
	type work struct {
		Work sim.Duration `col:"work"`
	}
	data := bytesOf(t, frames, "intervals.parquet")
	if got, r := rowsOf[work](t, data); !slices.Equal(got, []work{{50*sim.Hour + 3*sim.Second/2}}) {
		t.Errorf("got %v, %v", got, r.err())
	}
	if _, r := rowsOf[frameRow](t, data); !strings.Contains(fmt.Sprint(r.err()), "months of no fixed length") {
		t.Errorf("got %v", r.err())
	}
}

func TestParquetDurationsAreCountedInAColumnOfPlainNumbers(t *testing.T) {
	type row struct {
		Wait int64   `col:"wait_ns" optional:"yes"`
		Rest float64 `col:"rest_h" optional:"yes"`
		Walk int     `col:"walk" optional:"yes"`
	}
	got, r := rowsOf[row](t, bytesOf(t, frames, "pyarrow.parquet"))
	if len(got) != 4 || got[1] != (row{int64(90 * sim.Minute), 5400.25 / 3600, 5400}) {
		t.Fatalf("got %v, %v", got, r.err())
	}
	texts := warningTexts(r)
	if len(texts) != 2 || !strings.HasPrefix(texts[0], "rows.walkthe column has durations") {
		t.Errorf("got the warnings %q", texts)
	}
}

func TestParquetMetadataThatCannotBeFollowedGetsAWarning(t *testing.T) {
	type written struct {
		Opens int64 `parquet:"opens,timestamp"`
		Seats int64 `parquet:"seats"`
	}
	zone := `{"columns": [{"name": "opens", "numpy_type": "datetime64[ms]", "metadata": {"timezone": %q}}]}`
	for _, c := range []struct{ key, value, want string }{
		{"pandas", `{"index_columns": [{"kind": "range", "name": "id", "start": 0, "stop": 3, "step": 1}]}`, `"id" is lost`},
		{"pandas", fmt.Sprintf(zone, "Mars/Olympus"), `"Mars/Olympus" is unknown`},
		{"pandas", fmt.Sprintf(zone, "Local"), `"Local" is unknown`},
		{"pandas", `{"columns": [{"name": "seats", "numpy_type": "period[D]"}]}`, "periods of pandas"},
		{"pandas", `{"columns": [{"name": "opens", "numpy_type": "datetime64[s]"}], "creator": {"library": "fastparquet"}}`, "January 1970"},
		{"pandas", `{"columns": [`, `"pandas" cannot be read`},
		{"ARROW:schema", "/////xAAAAD/////", `"ARROW:schema" cannot be read`},
	} {
		got, r := rowsOf[frameRow](t, parquetOf(t, []written{{0, 1}, {0, 2}}, parquet.KeyValueMetadata(c.key, c.value)))
		if len(got) != 2 || !strings.Contains(fmt.Sprint(r.warnings), c.want) {
			t.Errorf("%s: got %v, %+v", c.value, got, r)
		}
	}
}

func TestAParquetTableIsAFeatureOfItsScenario(t *testing.T) {
	type params struct {
		Rows []struct {
			Seats int     `col:"seats" optional:"yes"`
			Wait  float64 `col:"wait" unit:"h" optional:"yes"`
		} `param:"rows" table:"yes"`
	}
	var first string
	model := sim.Define(sim.Model{Name: "frames"}, func(b *sim.Builder, p *params) error {
		first = fmt.Sprint(p.Rows[0])
		sim.Add(sim.DefineKind[sim.None](b, "thing", ""), sim.Vec{}, sim.None{})
		return nil
	})
	cache := new(TableCache)
	for _, file := range []string{"pyarrow.parquet", "pyarrow.parquet", "frame.csv"} {
		dir := writeFiles(t, map[string]string{
			"s.yaml": "model: frames\nend: 1 s\nparams: {rows: t}\n", "t": string(bytesOf(t, frames, file)),
		})
		s, err := Load(filepath.Join(dir, "s.yaml"), Options{Models: []sim.Model{model}, Cache: cache})
		if err != nil {
			t.Fatal(err)
		}
		isAffected := slices.Contains(s.Program.Features, feature.Parquet)
		if first != "{40 50}" || isAffected != (file != "frame.csv") {
			t.Errorf("%s: got %s, and the features %q", file, first, s.Program.Features)
		}
	}
}
