package command

import (
	"cmp"
	"fmt"
	"time"

	"github.com/simnode/simnode/api"
)

// predictedJSON holds the times at which a job is expected to start and to end, where they are known.
type predictedJSON struct {
	Start string `json:"start,omitempty"`
	End   string `json:"end,omitempty"`
	// From says what they rest on.
	From string `json:"from"`
}

// predictedFacts says when a job that has not ended starts and ends.
func predictedFacts(j api.JobStatus, now time.Time) (facts [][2]string) {
	isOldCluster := j.MinNodes == 0
	if j.Phase.Ended() || isOldCluster {
		return nil
	}
	when := func(t time.Time) string {
		if t.IsZero() {
			return ""
		}
		return fmt.Sprintf("%s, at about %s", howSoon(t, now), Stamp(t))
	}
	if j.Place > 0 {
		facts = append(facts, [2]string{"starts", cmp.Or(when(j.PredictedStart), "not known yet")})
	}
	facts = append(facts, [2]string{"ends", cmp.Or(when(j.PredictedEnd), "not known yet")})
	return append(facts, [2]string{"predicted", j.PredictedFrom})
}

// howSoon gives the time until t no more precisely than a prediction deserves, or "" if t is zero.
func howSoon(t, now time.Time) string {
	switch d := t.Sub(now); {
	case t.IsZero():
		return ""
	case d < time.Second:
		return "any moment"
	case d < 100*time.Second:
		return fmt.Sprintf("in %.0f s", d.Seconds())
	case d < 100*time.Minute:
		return fmt.Sprintf("in %.0f min", d.Minutes())
	case d < 48*time.Hour:
		return fmt.Sprintf("in %.1f h", d.Hours())
	default:
		return fmt.Sprintf("in %.0f d", d.Hours()/24)
	}
}
