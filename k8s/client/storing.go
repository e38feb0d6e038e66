package client

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
)

// A rank that cannot store checkpoints keeps running, and cannot record that trouble in the store.
// So the client reads the trouble from the rank's log, which repeats it every minute. The log also
// has the progress, which is ahead of the store.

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

// isProgress reports whether a line of a pod's log tells how far its work has come. The log also
// contains log records and the summary. It is only text, so these beginnings are stored marks.
func isProgress(line string) bool { return progressPattern.MatchString(line) }

var progressPattern = regexp.MustCompile(`^(\d+ %  |[\d,]+ runs, |(job-\d+|the run) is |setting up )`)

// progressOf returns a progress line of a pod as a line about its job, whose pods are units.
func progressOf(unit string, p Pod, line string) string {
	if unit == "part" { // a part's view may lag behind the ledger
		return fmt.Sprintf("part %d: %s", p.Rank, line)
	}
	return line
}

// readProgress gives a running job its progress, and a message if its checkpoints are not being
// stored. Both are optional, so a log that cannot be read is ignored.
func (c *Client) readProgress(ctx context.Context, j *Job) {
	p := j.first(Running)
	if p == nil || j.State != Running {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, troubleTimeout)
	defer cancel()
	request := c.request("GET", pods(), p.Name, "log").Param("container", containerName)
	log, _ := request.Param("sinceSeconds", troubleSeconds).DoRaw(ctx)
	j.isLogSilent = ctx.Err() != nil
	last := ""
	for line := range strings.SplitSeq(string(log), "\n") {
		if isAboutStoring(line) {
			last = line
		}
		if isProgress(line) {
			j.Progress = progressOf(j.Unit(), *p, line)
		}
	}
	if strings.HasSuffix(last, diagnosis.RetryMark) {
		j.Messages = append(j.Messages, wordFullStore(last))
	}
}
