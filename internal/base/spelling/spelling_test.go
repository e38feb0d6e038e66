package spelling

import "testing"

func TestEveryAllowedValueIsVisible(t *testing.T) {
	const want = `did you mean "red"? allowed: red, "a, b", " c", ""`
	if got := Help("rde", "sides", []string{"red", "a, b", " c", ""}); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
