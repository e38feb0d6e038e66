package summary

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
)

func TestAStoredSummarySaysHowMuchWasUndone(t *testing.T) {
	const counted = ": 2,000 events ran ahead in 7 windows, 1.5 % of them undone"
	counts := lbts.Speculation{Rounds: 7, Kept: 1970, Undone: 30}
	for want, out := range map[string]*node.Outcome{
		"conservative":                              {},
		"speculative" + counted:                     {Speculation: counts, Speculative: true},
		"conservative, after speculating" + counted: {Speculation: counts},
	} {
		data, _ := (&Summary{Limit: &Limit{Sync: newSync(out)}}).JSON()
		s, err := Parse(data)
		if err != nil {
			t.Fatal(err)
		}
		if text, err := s.Text(); err != nil || !strings.Contains(string(text), "\nsync       "+want+"\n") {
			t.Errorf("%v; want %q in\n%s", err, want, text)
		}
	}
}
