package sim

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
	"unsafe"
)

func itemsAsJSON[T any](t *testing.T, v T) string {
	data, err := json.Marshal(fieldsOf(reflect.TypeFor[T](), unsafe.Pointer(&v))[0].Items)
	if err != nil {
		t.Fatal(err)
	}
	return strings.ReplaceAll(string(data), `"`, "")
}

func TestItemsKeepTheirUnitsLinksAndTexts(t *testing.T) {
	type load struct {
		mass float64 `unit:"kg"`
		For  EntityID
	}
	type depths struct {
		list [1]int `unit:"m"`
	}
	const loaded = "items:{named:true,fields:[{name:mass,value:2.5,unit:kg,number:2.5},{name:For,value:7,entity:true}]}"
	for _, c := range [][2]string{
		{itemsAsJSON(t, []load{{2.5, 7}}), "{fields:[{name:,value:," + loaded + "}]}"},
		{itemsAsJSON(t, map[string]load{"a b": {2.5, 7}}), "{named:true,fields:[{name:a b,value:," + loaded + "}]}"},
		{itemsAsJSON(t, depths{[1]int{3}}), "{fields:[{name:,value:3,unit:m,number:3}]}"},
		{itemsAsJSON(t, []string{"New York", "[1 2]"}), "{fields:[{name:,value:New York},{name:,value:[1 2]}]}"},
		{itemsAsJSON(t, []int{}), "{}"},
		{itemsAsJSON(t, [4]byte{'a'}), "null"},
		{itemsAsJSON(t, "[1 2]"), "null"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %s, want %s", c[0], c[1])
		}
	}
}

func TestItemsOfAListThatContainsItselfAreBounded(t *testing.T) {
	type endless []endless
	list := make(endless, 1000)
	for i := range list {
		list[i] = list
	}
	got := itemsAsJSON(t, list)
	if n := strings.Count(got, "name:"); n != shownItems || !strings.HasSuffix(got, "more:999}") {
		t.Errorf("%d items: %.200s", n, got)
	}
}
