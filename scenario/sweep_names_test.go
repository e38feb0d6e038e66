package scenario

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
)

func fullNames(s *Template) (names []string) {
	for i := range s.Points {
		_, full := s.PointName(i)
		names = append(names, full)
	}
	return names
}

func TestNamesOfPointsAreTextAndChangeNoHash(t *testing.T) {
	plain, err := sweepWithData("table: d.csv", "radars\n1\n2\n3\n")
	if err != nil || plain.HasNames() {
		t.Fatal(plain, err)
	}
	for data, want := range map[string][]string{
		"name,radars\nNone,1\n007,2\nNA,3\n":           {"None", "007", "NA"},
		"radars;Name\n1;\"a, \n b\"\n2;\n3;5\" pipe\n": {"a, b", "", `5" pipe`},
		"name,radars\n,1\n,2\n,3\n":                    {"", "", ""},
	} {
		s, err := sweepWithData("table: d.csv", data)
		if err != nil {
			t.Fatalf("%q: %v", data, err)
		}
		if got := fullNames(s); !slices.Equal(got, want) || len(s.Warnings) > 0 {
			t.Errorf("%q: got %q with the warnings %q, want %q", data, got, s.Warnings, want)
		}
		if s.Hash != plain.Hash || s.Family() != plain.Family() {
			t.Errorf("%q: the names have changed a hash", data)
		}
	}
}

func TestBaselineIsFoundByItsName(t *testing.T) {
	const (
		data   = "name,radars\nToday,1\n2030,2\n0,3\n"
		varied = ", vary: {params.loud: [true, false]}"
	)
	for section, want := range map[string]int{
		"Today": 0, "2030": 1, "1": 1, "{name: 0}": 2,
		"{name: 2030, params.loud: false}" + varied: 3,
	} {
		s, err := sweepWithData("table: d.csv, baseline: "+section, data)
		if err != nil || *s.Sweep.Baseline != want {
			t.Errorf("baseline %s is not point %d: %v", section, want, err)
		}
	}
	for section, want := range map[string]string{
		"Todai":          `did you mean "Today"`,
		"0":              "the number of one point and the name of another",
		"[Today]":        "expected the name of a point",
		"Today" + varied: "{name: NAME, params.loud: true}",
	} {
		_, err := sweepWithData("table: d.csv, baseline: "+section, data)
		wantMention(t, err, want)
	}
	s, err := sweepWithData("table: d.csv"+varied, data)
	if err != nil {
		t.Fatal(err)
	}
	if name, full := s.PointName(3); name != "2030" || full != "2030, loud=false" {
		t.Errorf("point 3 is %q, and in full %q", name, full)
	}
	_, err = sweepWithData("baseline: Today"+varied, "")
	wantMention(t, err, "no point has the name")
}

func TestTwoPointsCannotShareAName(t *testing.T) {
	_, err := sweepWithData("table: d.csv", "name,radars\na b,1\na  b,2\n")
	wantMention(t, err, `"a b" is also the name of the point in line 2`)
	if _, err := sweepWithData("table: d.csv", "_name,radars\na,1\na,2\n"); err != nil {
		t.Error(err)
	}
}

func TestAParameterKeepsTheHeadingName(t *testing.T) {
	type params struct {
		Name string `default:"x"`
	}
	setUp := func(*sim.Builder, *params) error { return nil }
	o := Options{Models: []sim.Model{sim.Define(sim.Model{Name: "named"}, setUp)}}
	for file, data := range map[string]string{
		"d.csv":   "name,point_name\na,First\nb,Second\n",
		"d.jsonl": `{"name": "a", "point_name": "First"}` + "\n" + `{"name": "b", "point_name": "Second"}`,
	} {
		files := &bundleSource{tolerant: true, files: map[string][]byte{file: []byte(data)}}
		text := "model: named\nend: 1 s\nsweep: {baseline: Second, table: " + file + "}"
		s, err := openTemplate(files, "s.yaml", []byte(text), o)
		if err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		isNamed := slices.Equal(fullNames(s), []string{"First", "Second"})
		if !isNamed || s.Point(1)[0].Text != "b" || *s.Sweep.Baseline != 1 {
			t.Errorf("%s: the points are %q, and the second has %v", file, fullNames(s), s.Point(1))
		}
	}
}
