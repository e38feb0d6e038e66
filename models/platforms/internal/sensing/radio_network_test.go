package sensing

import (
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestARadioRemembersAFloodUntilItEnds(t *testing.T) {
	var s radioState
	for now := range sim.Time(1000) {
		sent := func(at sim.Time) flood { return flood{Origin: 1, Serial: int64(at), Ends: at + 10} }
		if !s.learn(sent(now), now) || s.learn(sent(max(now-10, 0)), now) || len(s.Known) > 11 {
			t.Fatalf("at %v it knows %v", now, s.Known)
		}
	}
}
