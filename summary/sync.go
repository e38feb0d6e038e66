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
	// WouldPay is set if the model does not allow speculation, and would probably be faster if it did.
	WouldPay bool `json:"speculation_would_pay,omitempty"`
}

// speculationAdvice explains Sync.WouldPay.
const speculationAdvice = "speculation would probably be faster: if the handlers can safely run early and be undone, " +
	"declare that with AllowSpeculation in the model's setup, or in the About of your own parts"

// sync returns nil if there is nothing to say about the synchronization.
func (r Run) sync() *Sync {
	s := newSync(r.Outcome)
	waitsAnyway := r.Scenario.Pace > 0 || r.Scenario.Program.Journal.Live()
	s.WouldPay = r.Outcome.SpeculationWouldPay && s.Rounds == 0 && !waitsAnyway
	if r.ShowSync || s.Rounds > 0 || s.WouldPay {
		return s
	}
	return nil
}

func newSync(out *node.Outcome) *Sync {
	mode, counts := lbts.Conservative, out.Speculation
	if counts.Rounds > 0 && out.Speculative {
		mode = lbts.Speculative
	}
	return &Sync{Mode: mode.String(), Rounds: counts.Rounds, Kept: counts.Kept, Undone: counts.Undone}
}

func (s *Sync) String() string {
	text := s.Mode
	ahead := s.Kept + s.Undone
	if s.WouldPay {
		return text + "; " + speculationAdvice
	}
	if s.Rounds == 0 {
		return text
	}
	if s.Mode != lbts.Speculative.String() {
		text += ", after speculating"
	}
	undone := 100 * float64(s.Undone) / float64(max(ahead, 1))
	return fmt.Sprintf("%s: %s ran ahead in %s, %.1f %% of them undone",
		text, counted(ahead, "event"), counted(s.Rounds, "window"), undone)
}

func counted(n uint64, what string) string {
	if n != 1 {
		what += "s"
	}
	return Group(n) + " " + what
}
