package scenario

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"
)

func sweepOf(section string, o Options) (*Template, error) {
	o.Models = testModels()
	return openTemplate(&bundleSource{tolerant: true}, "s.yaml", []byte(plainParam+"sweep: {"+section+"}\n"), o)
}

func TestSweepValues(t *testing.T) {
	for flag, want := range map[string]string{
		"params.share=0.1:0.3:0.1":                               "0.1|0.2|0.3",
		"end=1 h:2 h:30 min":                                     "60 min|90 min|120 min",
		"params.mode=flat,hourly":                                "flat|hourly",
		"params.report[1]=2,3":                                   "2|3",
		"params.radars={from: 1, to: 100, count: 5, scale: log}": "1|3|10|32|100",
	} {
		s, err := sweepOf("", Options{Vary: []string{flag}})
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for i := range s.Points {
			got = append(got, s.Point(i)[0].Text)
		}
		if strings.Join(got, "|") != want {
			t.Errorf("%s: got %q, want %s", flag, got, want)
		}
	}
}

func TestBadSweepGivesOneProblem(t *testing.T) {
	for section, want := range map[string]string{
		"vary: {params.radars: {from: 5, to: 1, step: 1}}":                          "is empty",
		"vary: {params.radars: {from: 1, to: 5, step: 0}}":                          "the step is",
		"vary: {params.radar: [1]}":                                                 `did you mean "params.radars"`,
		"vary: {params.share: {from: 0, to: 1, count: 3, scale: log}}":              "cannot start",
		"vary: {params.range: [1 km, 1000 m]}":                                      "twice",
		"vary: {params.radars: [101, 102]}":                                         "out of range",
		"vary: {seed: [1]}":                                                         "cannot be varied",
		"vary: {params.loud: [true]}":                                               "cannot also be set",
		"vary: {params.share: {from: 0, to: 1, step: 1e-99}}":                       "100 million",
		"until: {output: x, relative: 0.1, confidence: 95}":                         "0.95",
		"vary: {params.radars: [1, 2], end: [1 s]}, linked: [[params.radars, end]]": "same length",
	} {
		_, err := sweepOf(section, Options{Set: []string{"params.loud=true"}})
		var p Problems
		if !errors.As(err, &p) || len(p) != 1 || p[0].Line != 3 || !strings.Contains(p.Error(), want) {
			t.Errorf("%s: got %v, want %q", section, err, want)
		}
	}
}

func TestPointEqualsRunWithSet(t *testing.T) {
	const header = "iata,latitude,longitude\n"
	const text = `model: tower
space: {kind: plane, max: [90 km, 90 km]}
sweep:
  vary:
    params.plain: [1, 2]
    params.airports: [a.csv, b.csv]
    params.label: ["a: b", ""]
    params.range: {from: 1 km, to: 2 NM, count: 4}
    space.max.0: [50 km, 60 km]
    end: [1 s]
`
	if err := compiled(t).Validate(asJSON(t, text)); err != nil {
		t.Error(err)
	}
	path := filepath.Join(writeFiles(t, map[string]string{"s.yaml": text, "a.csv": header + "A,1,2\n", "b.csv": header + "B,3,4\n"}), "s.yaml")
	const continuous = "sweep.vary.params.range.count="
	for _, set := range [][]string{nil, {"sweep.design=latin", "sweep.points=8", continuous}, {"sweep.design=sobol", "sweep.points=8", continuous}} {
		o := Options{Models: testModels(), Set: set, Vary: []string{"end=1h,2h"}}
		bundle, err := PackSweep(path, o)
		if err != nil {
			t.Fatal(err)
		}
		s, err := OpenTemplate(bundle, o)
		if err != nil {
			t.Fatal(err)
		}
		for i := range s.Points {
			single := Options{Models: o.Models}
			for k, v := range s.Point(i) {
				single.Set = append(single.Set, s.Factors[k].Path+"="+v.Text)
			}
			want, loadErr := Load(path, single)
			v, err := s.At(i)
			if err != nil || loadErr != nil {
				t.Fatal(err, loadErr)
			}
			if p, err := v.Program(1, false); err != nil || v.loader.hashInputs(p.End, p.Space).sum() != want.Hash {
				t.Fatalf("point %d differs from %q: %v", i, single.Set, err)
			}
		}
	}
}

func FuzzSweep(f *testing.F) {
	f.Add("design: sobol, points: 9, vary: {params.share: {from: 0.1, to: 1, scale: log}}", "end=1s:9s:2s")
	f.Add("until: {output: x, relative: 0.1}, vary: {end: [1s, 2s]}, linked: [[end, params.small]]", "params.small=1,2")
	f.Fuzz(func(t *testing.T, section, flag string) {
		s, err := sweepOf(section, Options{Vary: []string{flag}})
		if err == nil {
			_, err = s.At(s.Points / 2)
		}
		if err != nil && !errors.As(err, new(Problems)) {
			t.Fatal(err)
		}
	})
}

func BenchmarkTemplateAt(b *testing.B) {
	s, err := sweepOf("", Options{Vary: []string{"params.plain=1:1000:1", "params.share=0.001:1:0.001"}})
	if err != nil {
		b.Fatal(err)
	}
	for i := 0; b.Loop(); i++ {
		if _, err := s.At(i % s.Points); err != nil {
			b.Fatal(err)
		}
	}
}

func TestTemplateHashCoversWhatChangesARow(t *testing.T) {
	hash := func(set ...string) [32]byte {
		s, err := sweepOf("vary: {params.radars: [1, 2]}", Options{Set: set})
		if err != nil {
			t.Fatal(err)
		}
		return s.Hash
	}
	for set, changes := range map[string]bool{
		"seed=2": true, "end=7 s": true, "params.share=0.123": true, "sweep.vary.params.radars=[1, 3]": true,
		"title=other": false, "sweep.replications=7": false, "sweep.on_error=skip": false,
	} {
		if got := hash(set) != hash(); got != changes {
			t.Errorf("%s changes the hash: %v", set, got)
		}
	}
}
