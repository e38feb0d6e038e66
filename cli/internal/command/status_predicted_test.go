package command

import (
	"fmt"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
)

func TestStatusSaysWhatIsPredictedAndWhatIsNot(t *testing.T) {
	now := time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)
	queued := api.JobStatus{Phase: control.Initialising, MinNodes: 1, Place: 1}
	queued.PredictedStart, queued.PredictedFrom = now.Add(150*time.Minute), "the jobs before it"
	overdue := api.JobStatus{Phase: control.Running, MinNodes: 1}
	overdue.PredictedEnd, overdue.PredictedFrom = now, "its pace"
	for want, j := range map[string]api.JobStatus{
		"[[starts in 2.5 h, at about 2030-01-01T14:30:00Z] [ends not known yet] [predicted the jobs before it]]": queued,
		"[[ends any moment, at about 2030-01-01T12:00:00Z] [predicted its pace]]":                                overdue,
		"[]": {Phase: control.Done, MinNodes: 1},
	} {
		if got := fmt.Sprint(predictedFacts(j, now)); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}
