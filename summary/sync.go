package summary

import (
	"fmt"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
)

// Sync says how the regions kept in step; see lbts.Speculation for the counts.
type Sync struct {
	// Mode is "speculative" if the run still speculated at its end, and otherwise "conservative".
	Mode   string `json:"mode"`
	Rounds uint64 `json:"rounds"`
	Kept   uint64 `json:"kept"`
	Undone uint64 `json:"undone"`
}

func newSync(out *node.Outcome) *Sync {
	mode, counts := lbts.Conservative, out.Speculation
	if counts.Rounds > 0 && out.Speculative {
		mode = lbts.Speculative
	}
	return &Sync{mode.String(), counts.Rounds, counts.Kept, counts.Undone}
}

func (s *Sync) String() string {
	text, ahead := s.Mode, s.Kept+s.Undone
	if s.Rounds == 0 {
		return text
	}
	if s.Mode != lbts.Speculative.String() {
		text += ", after speculating"
	}
	return fmt.Sprintf("%s: %s ran ahead in %s, %.1f %% of them undone",
		text, counted(ahead, "event"), counted(s.Rounds, "round"), 100*float64(s.Undone)/float64(max(ahead, 1)))
}

func counted(n uint64, what string) string {
	if n != 1 {
		what += "s"
	}
	return Group(n) + " " + what
}
