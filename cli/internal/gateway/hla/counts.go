package hla

import (
	"errors"
	"fmt"
	"sync"

	"github.com/simnode/simnode/cli/internal/gateway/exchange"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpro"
	"github.com/simnode/simnode/internal/base/wording"
)

// Counts says what has passed between a run and its federation. Received is the sum of Applied,
// Ignored, Bad, Dropped and Unreached.
type Counts struct {
	// Received counts interactions, updates and deletions.
	Received int64 `json:"received"`
	Applied  int64 `json:"applied"`
	// Ignored counts those of the RPR FOM that are valid, but have no effect on the run.
	Ignored int64 `json:"ignored"`
	// Bad counts those that could not be decoded or that the run refused.
	Bad int64 `json:"bad"`
	// Dropped counts those beyond the limits of a step.
	Dropped int64 `json:"dropped"`
	// Unreached counts those whose time had not come at the end.
	Unreached int64 `json:"unreached"`
	// Unused counts the classes that federates publish and the run does not take.
	Unused int64 `json:"unused_classes"`
	// Updates and Rows count what the run has sent, and Unsent what it could not.
	Updates int64 `json:"updates"`
	Rows    int64 `json:"rows"`
	Unsent  int64 `json:"unsent"`
	// Interactions counts the shots and acknowledgements that the run has sent.
	Interactions int64 `json:"interactions"`
	// NotUsed has the Ignored messages, and those of the Unused classes. It is nil if there are none.
	NotUsed *exchange.ByType `json:"not_used,omitempty"`
}

func (c Counts) String() string {
	some := func(format string, n int64) string {
		if n == 0 {
			return ""
		}
		return fmt.Sprintf(format, n)
	}
	sent := wording.Counted(c.Updates, "update")
	if c.Interactions > 0 {
		sent += ", " + wording.Counted(c.Interactions, "interaction")
	}
	return fmt.Sprintf("%s received: %d applied, %d bad", wording.Counted(c.Received, "message"), c.Applied, c.Bad) +
		some(", %d ignored", c.Ignored) + some(", %d dropped", c.Dropped) +
		some(", %d at or after the end", c.Unreached) +
		"; " + sent + " and " + wording.Counted(c.Rows, "row") + " sent" + some(", %d not sent", c.Unsent) +
		some("; unused classes: %d", c.Unused) + c.NotUsed.Clause()
}

// maxNamed is how many problems of each topic are named.
const maxNamed = 5

// tally counts, and names the first problems. Only name may be called from any goroutine.
type tally struct {
	Counts
	notify func(string)

	mu    sync.Mutex
	named map[string]int
}

func (t *tally) name(topic, format string, args ...any) {
	t.mu.Lock()
	t.named[topic]++
	n := t.named[topic]
	t.mu.Unlock()
	if n <= maxNamed {
		t.notify(fmt.Sprintf(format, args...))
	} else if n == maxNamed+1 {
		t.notify("further " + topic + " are not reported")
	}
}

func (t *tally) bad(format string, args ...any) {
	t.Bad++
	t.name("bad messages", format, args...)
}

// sent counts a message in n, unless the RTI has refused it.
func (t *tally) sent(n *int64, c *class, err error) {
	if err == nil {
		*n++
	} else if errors.As(err, new(*fedpro.Exception)) { // any other error ends the gateway
		t.Unsent++
		t.name("unsent messages", "a message of class %s was not sent: %v", c.name, err)
	}
}
