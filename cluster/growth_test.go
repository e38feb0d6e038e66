package cluster

import (
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
)

func TestLogOfFewLargeEntriesIsCut(t *testing.T) {
	tier.Slow(t)
	inBubble(t, func(t *testing.T) {
		tc := memCluster(t, 1, nil)
		defer tc.stop()
		n := leader(t, tc.nodes)
		large := strings.Repeat("x", 1<<20)
		for range 200 {
			apply(t, n, large)
		}
		time.Sleep(2 * time.Minute) // of the bubble; Raft looks at its log once a minute
		eventually(t, "a shorter log", func() bool {
			first, _ := n.replica().store.logs.FirstIndex()
			return first > 100
		})
	})
}
