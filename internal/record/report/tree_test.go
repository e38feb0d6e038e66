package report

import (
	"slices"
	"strings"
	"testing"
)

func TestLongResultsAreFolded(t *testing.T) {
	r, row := full(), []map[string]int{{"n": 987}}
	r.Results = map[string]any{"long": slices.Repeat(row, 13), "short": slices.Repeat(row, 12)}
	page := write(t, r)
	if strings.Count(page, "<details>") != 1 || !strings.Contains(page, "<summary>13 rows") || strings.Count(page, ">987<") != 25 {
		t.Error("expected all rows, and only the long result folded")
	}
}
