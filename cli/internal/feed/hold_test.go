package feed

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/participant"
)

const noSpace = "the journal cannot be written: no space left on device"

// fullDisk is a run that refuses calls until a time.
type fullDisk struct{ until time.Time }

func (d fullDisk) Exchange(context.Context, participant.Request) (*participant.Reply, error) {
	if time.Now().Before(d.until) {
		return nil, &participant.Error{Text: noSpace, Temporary: true}
	}
	return &participant.Reply{Description: &participant.Description{}}, nil
}

func TestAFeedThatIsHeldByAFullDiskSaysSoOnce(t *testing.T) {
	for length, want := range map[time.Duration][]string{
		quietHold / 2: nil,
		quietHold * 4: {
			"held by the run, and retrying: " + noSpace,
			"no longer held: the run accepts calls again",
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			var said []string
			host := Host{
				Run:    fullDisk{time.Now().Add(length)},
				Name:   "feed.1",
				Notify: func(message string) { said = append(said, message) },
			}
			if _, err := host.Join(t.Context()); err != nil {
				t.Fatal(err)
			}
			if !slices.Equal(said, want) {
				t.Errorf("held for %v: got the messages %q, want %q", length, said, want)
			}
		})
	}
}
