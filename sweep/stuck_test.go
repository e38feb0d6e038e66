package sweep

import (
	"strings"
	"testing"
)

func TestATimeoutNamesTheStuckHandler(t *testing.T) {
	t.Parallel()
	set, _ := hanging(t)
	// On a busy machine, a worker may need longer to get to the handler.
	var row Row
	for _, timeout := range []string{"2 s", "8 s", "30 s"} {
		pool := oddSweep(t, "timeout: "+timeout, append(set, "params.where=handler")...).NewPool(1, 1)
		check(t, pool.Run(t.Context(), 0, []int{hung}, func(r Row) error {
			row = r
			return nil
		}))
		pool.Close()
		if strings.Contains(row.Error, "the handler of entity 1 of kind") && strings.Contains(row.Error, "_test.go:") {
			return
		}
	}
	t.Errorf("got reason %q, want the handler of entity 1 and its line", row.Error)
}
