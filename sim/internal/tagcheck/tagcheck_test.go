package tagcheck

import (
	"reflect"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/warning"
)

func TestTagsWithoutEffectAreNamed(t *testing.T) {
	for tags, want := range map[reflect.StructTag]string{
		`default:"a \" b" json:"x" fork:"no"`: "",
		`defualt:"2"`:                         `did you mean "default"`,
		`units:"m"`:                           `did you mean "unit"`,
		`Min:"1"`:                             "the tag Min is unknown",
		`default:"2" min: "1"`:                "from `min: \"1\"` on",
		`default:"2",min:"1"`:                 "cannot be read",
		`default:2`:                           "cannot be read",
		`min:"1" min:"2"`:                     "the second tag min",
		`key:"true"`:                          `write "yes" or "no"`,
	} {
		field := reflect.StructField{Name: "Rate", Type: reflect.TypeFor[int](), Tag: tags}
		got := strings.Join(Fields(reflect.StructOf([]reflect.StructField{field})), "\n")
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", tags, got, want)
		}
	}
}

func TestOnlyATagThatCannotBeAnotherLibrarysIsRefused(t *testing.T) {
	for tags, want := range map[reflect.StructTag]bool{
		`defualt:"2"`: true, `units:"m"`: true, `Min:"1"`: true, `key:"true"`: true,
		`gorm:"index"`: false, `env:"RATE"`: false, `form:"rate"`: false, `df:"rate"`: false,
	} {
		field := reflect.StructField{Name: "Rate", Type: reflect.TypeFor[int](), Tag: tags}
		got := warning.Refusals(Fields(reflect.StructOf([]reflect.StructField{field})))
		if isRefused := len(got) > 0; isRefused != want {
			t.Errorf("%s: refusals %q", tags, got)
		}
	}
}

func TestFieldsThatNoScenarioCanSetAreNamed(t *testing.T) {
	type row struct {
		age     int     `col:"age"`
		Height  float64 `unit:"m"`
		Derived int
	}
	type group struct {
		home float64 `default:"1"`
	}
	type all struct {
		waning     float64 `default:"2"`
		configured int
		People     []row `table:"yes"`
		Contacts   group
	}
	got := Params(reflect.TypeOf(all{0, 0, []row{{age: 0}}, group{0}}))
	want := []string{"all.waning: it is unexported", "row.age: it is unexported",
		"row.Height: it has no tag col", "group.home: it is unexported"}
	if len(got) != len(want) {
		t.Fatalf("got %q, want %q", got, want)
	}
	for i := range want {
		if !strings.Contains(got[i], want[i]) {
			t.Errorf("got %q, want %q", got[i], want[i])
		}
	}
}
