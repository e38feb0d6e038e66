package feed

import (
	"fmt"
	"testing"
)

func TestLinesKeepTheirNumbersWithAnyLineEndsAndReads(t *testing.T) {
	const text, want = "a\r\nb\r\rc\n\nd\r\n\r\ne\n", "1a 2b 4c 6d 8e "
	for cut := range len(text) {
		var s splitter
		got := ""
		for _, l := range append(s.split([]byte(text[:cut])), s.split([]byte(text[cut:]))...) {
			got += fmt.Sprint(l.number, l.text, " ")
		}
		if got != want {
			t.Errorf("with a read of %d bytes first: got %q, want %q", cut, got, want)
		}
	}
}
