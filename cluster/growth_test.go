package cluster

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

func TestLogOfFewLargeEntriesIsCut(t *testing.T) {
	tier.Slow(t)
	inBubble(t, func(t *testing.T) {
		tc := memCluster(t, 1, nil)
		defer tc.stop()
		n, large := leader(t, tc.nodes), strings.Repeat("x", MaxCommand/2)
		for range snapshotBytes / len(large) {
			apply(t, n, large)
		}
		eventually(t, "a shorter log", func() bool {
			first, _ := n.replica().store.logs.FirstIndex()
			return first > uint64(snapshotBytes/len(large)/4)
		})
	})
}
