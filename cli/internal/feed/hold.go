package feed

import (
	"errors"
	"time"

	"github.com/simnode/simnode/participant"
)

// quietHold is how long a run may refuse calls before the feed reports it. A roll-over of the journal
// or a recovery usually takes less.
const quietHold = 5 * time.Second

// hold tells the user why a participant makes no progress. The participant's client retries
// temporary errors, such as that of a full disk, without reporting them.
type hold struct {
	host *Host
	// since is when the current series of temporary errors started, or zero.
	since time.Time
	// reported is the reason that the user was last given in this series.
	reported string
}

// note takes the outcome of a call.
func (h *hold) note(err error) {
	refusal, ok := errors.AsType[*participant.Error](err)
	switch {
	case !ok || !refusal.Temporary:
		if err == nil && h.reported != "" {
			h.host.Say("no longer held: the run accepts calls again")
		}
		*h = hold{host: h.host}
	case h.since.IsZero():
		h.since = time.Now()
	case time.Since(h.since) >= quietHold && refusal.Text != h.reported:
		h.reported = refusal.Text
		h.host.Say("held by the run, and retrying: %s", refusal.Text)
	}
}
