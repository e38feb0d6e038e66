package server

import (
	"strings"
	"testing"
	"time"
)

func TestRanksOfARunThatLacksSomeAreNotReady(t *testing.T) {
	r := newRanked(t)
	r.change = func(c *Config) { c.RankWait = 100 * time.Millisecond }
	r.start("a", 2)
	r.running("a")
	probes := &r.ranks["a"].probes
	eventually(t, "a rank that is not ready", func() bool {
		err := probes.ready()
		return err != nil && strings.Contains(err.Error(), "only 1 of its 2 ranks")
	})
	r.start("b", 2)
	eventually(t, "a ready rank", func() bool { return probes.ready() == nil })
}
