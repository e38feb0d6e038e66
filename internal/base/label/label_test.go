package label

import (
	"fmt"
	"strings"
	"testing"
)

func TestOnlyPlainShortLabelsPass(t *testing.T) {
	for list, ok := range map[string]bool{
		"": true, "big": true, "big,GPU-2.x_y": true, "big,": false, "a b": false, "größe": false, "a\x1b": false,
		strings.Repeat("a", MaxLength+1): false, strings.Repeat("a,", MaxList/2) + "a": false,
	} {
		if err := CheckList(list); (err == nil) != ok {
			t.Errorf("%q: %v", list, err)
		}
	}
	if Has("bigger,fast", "big") || !Has("bigger,fast", "fast") || Has("", "") {
		t.Error("Has must match whole labels")
	}
}

func TestDealGivesEveryLabelANode(t *testing.T) {
	for n, want := range map[int]string{1: `["a,b,c"]`, 2: `["" "a,b,c"]`, 3: `["" "a" "b,c"]`, 4: `["" "a" "b" "c"]`, 6: `["" "a" "b" "c" "" "a"]`} {
		if got := fmt.Sprintf("%q", Deal([]string{"a", "b", "c"}, n)); got != want {
			t.Errorf("%d nodes: %s, want %s", n, got, want)
		}
	}
}
