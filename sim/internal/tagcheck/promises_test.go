package tagcheck

import (
	"reflect"
	"strings"
	"testing"
)

func TestAnAdditionMustLeaveEarlierScenariosAsTheyWere(t *testing.T) {
	number := reflect.TypeFor[float64]()
	for _, c := range []struct {
		typ     reflect.Type
		tags    reflect.StructTag
		isWrong bool
	}{
		{number, `default:"0.05"`, true},
		{number, `default:"inf"`, true},
		{number, `default:"2 h" needs:"old"`, true},
		{reflect.TypeFor[bool](), `default:"true"`, true},
		{reflect.TypeFor[string](), `default:"none"`, true},
		{reflect.TypeFor[[]int](), `default:"[0]"`, true},
		{number, `default:"0.0 1/s"`, false},
		{number, `default:"2 h" needs:"old,new>1"`, false},
		{reflect.TypeFor[bool](), `default:"false"`, false},
		{reflect.TypeFor[string](), `default:""`, false},
		{reflect.TypeFor[[2]int](), `default:"[0, 0]"`, false},
	} {
		got := Params(reflect.StructOf([]reflect.StructField{
			{Name: "Old", Type: number},
			{Name: "New", Type: number, Tag: `default:"0" added:"yes"`},
			{Name: "Tested", Type: c.typ, Tag: c.tags + ` added:"yes"`},
		}))
		if strings.Contains(strings.Join(got, ""), "Tested: added:") != c.isWrong || len(got) > 1 {
			t.Errorf("%v %s: got %q", c.typ, c.tags, got)
		}
	}
}

func TestPromisesOfGroupsAndColumnsAreChecked(t *testing.T) {
	type row struct {
		Speed float64 `col:"speed" fork:"no"`
		Width float64 `col:"width" default:"3" added:"yes"`
		Lanes int     `col:"lanes" default:"1" added:"yes" needs:"roads"`
	}
	type group struct {
		Home float64 `default:"1"`
		Work float64 `default:"0"`
	}
	type all struct {
		Roads    []row `table:"yes" fork:"no"`
		Contacts group `added:"yes"`
	}
	got := Params(reflect.TypeFor[all]())
	want := []string{`row.Speed: fork:"no" has no effect`, "row.Width: added:", "group.Home: added:"}
	if len(got) != len(want) {
		t.Fatalf("got %q, want %q", got, want)
	}
	for i := range want {
		if !strings.Contains(got[i], want[i]) {
			t.Errorf("got %q, want %q", got[i], want[i])
		}
	}
}
