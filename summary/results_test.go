package summary

import (
	"bytes"
	"encoding/json"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

type ratio struct{ of, to float64 }

func (r ratio) MarshalJSON() ([]byte, error) { return json.Marshal(r.of / r.to) }

func TestNonFiniteResultsBecomeNullAndAreNamed(t *testing.T) {
	type inner struct{ Low float32 }
	type queue struct {
		inner
		Wait    *float64 `json:"wait,omitempty"`
		Quoted  float64  `json:",string"`
		Skipped float64  `json:"-"`
		Share   ratio
	}
	nan := math.NaN()
	data, warnings, err := new(nuller).encode(map[string]any{
		"a": nan, "big": uint64(math.MaxUint64), "by": map[int][2]float64{7: {3, math.Inf(1)}}, "own": ratio{},
		"queues": []queue{{inner{float32(math.Inf(-1))}, &nan, nan, nan, ratio{1, 2}}},
	})
	if err != nil {
		t.Fatal(err)
	}
	want := `{"a":null,"big":18446744073709551615,"by":{"7":[3,null]},"own":null,"queues":[{"Low":null,"wait":null,"Quoted":null,"Share":0.5}]}`
	if got := strings.Join(strings.Fields(string(data)), ""); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	named := []string{"a is NaN", "by.7[1] is +Inf", "own is NaN", "queues[0].Low is -Inf", "queues[0].wait is NaN", "queues[0].Quoted is NaN"}
	if !slices.EqualFunc(warnings, named, strings.Contains) {
		t.Errorf("warnings %q", warnings)
	}
	if !math.IsNaN(nan) {
		t.Error("the model's data was changed")
	}
}

func TestWarningsAreLimited(t *testing.T) {
	_, warnings, err := new(nuller).encode(map[string]any{"stats": sim.Stats{Bins: slices.Repeat([]float64{math.NaN()}, maxWarnings+5)}})
	if err != nil || len(warnings) != maxWarnings+1 || !strings.HasPrefix(warnings[maxWarnings], "5 more") {
		t.Errorf("%v, %q", err, warnings)
	}
}

func TestCyclicResultsAreAnError(t *testing.T) {
	loop := map[string]any{}
	loop["again"] = loop
	if _, _, err := new(nuller).encode(map[string]any{"a": math.NaN(), "b": loop}); err == nil {
		t.Error("no error")
	}
}

func TestPrintable(t *testing.T) {
	for in, want := range map[string]string{
		"Zürich\t東京\n\"C:\\x\"": "Zürich\t東京\n\"C:\\x\"", "\x1b[31m\x00\r\x7f": `\x1b[31m\x00\r\x7f`, "\u009b\x9b\u202e": `\u009b\x9b\u202e`,
	} {
		if got := Printable(in); got != want || Printable(got) != want {
			t.Errorf("Printable(%q) = %q, want %q", in, got, want)
		}
	}
}

func TestSummariesHoldNoControlCharacters(t *testing.T) {
	const text = "a\x1b\x00\r\x7f\u009b\nforged"
	results, warnings, err := new(nuller).encode(map[string]any{text: map[string]any{text: []any{text, map[string]any{text: math.NaN()}}}})
	if err != nil {
		t.Fatal(err)
	}
	s := &Summary{Scenario: text, Model: text, Outputs: []string{text}, Results: results, Warnings: warnings}
	var out bytes.Buffer
	for _, format := range []string{"text", "json"} {
		out.Reset()
		if err := s.Print(&out, format); err != nil || strings.ContainsAny(out.String(), "\x1b\x00\r\x7f\u009b") || strings.Contains(out.String(), "\nforged") {
			t.Errorf("%s: %v, %q", format, err, &out)
		}
	}
	if back, err := Parse(out.Bytes()); err != nil || back.Scenario != text {
		t.Errorf("the JSON lost the text: %v, %+v", err, back)
	}
}
