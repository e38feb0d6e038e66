package client

import (
	"context"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
)

// A rank that cannot store checkpoints keeps running, and cannot record that trouble in the store.
// So the client reads the trouble from the rank's log, which repeats it every minute.

const (
	// troubleSeconds is how far back a status reads the log.
	troubleSeconds = "150"
	// troubleTimeout limits that reading, since the pod's machine may be out of reach.
	troubleTimeout = 5 * time.Second
)

// isAboutStoring reports whether a line of a rank's log says that checkpoints are not stored, or
// that they are stored again.
func isAboutStoring(line string) bool {
	return strings.HasSuffix(line, diagnosis.RetryMark) || strings.HasPrefix(line, diagnosis.RecoveredMark)
}

// noteStoringTrouble adds a message to a running job whose checkpoints are not being stored. The
// message is optional, so a log that cannot be read is ignored.
func (c *Client) noteStoringTrouble(ctx context.Context, j *Job) {
	p := j.first(Running)
	if p == nil || j.Shape != "run" || j.State != Running {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, troubleTimeout)
	defer cancel()
	request := c.request("GET", pods(), p.Name, "log").Param("container", containerName)
	log, _ := request.Param("sinceSeconds", troubleSeconds).DoRaw(ctx)
	last := ""
	for line := range strings.SplitSeq(string(log), "\n") {
		if isAboutStoring(line) {
			last = line
		}
	}
	if strings.HasSuffix(last, diagnosis.RetryMark) {
		j.Messages = append(j.Messages, wordFullStore(last))
	}
}
