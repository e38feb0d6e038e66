package control

import (
	"fmt"
	"strings"
)

// maxParticipantLoss is the most bytes of Move.By with the cause ParticipantLost.
const maxParticipantLoss = 1024

// fitted returns the command with its reasons cut to what the log takes. They quote models and
// errors, and a job would wait for ever for a decision that the log refuses. For the same reason, an
// End whose result is too large fails the job.
func (c Command) fitted() Command {
	if c.End != nil {
		end := *c.End
		if len(end.Result) > MaxResult {
			end.Reason = fmt.Sprintf("the summary of the results has %d bytes: the limit is %d",
				len(end.Result), MaxResult)
			end.Phase, end.Result = Failed, nil
		}
		end.Reason = fitText(end.Reason, maxText)
		c.End = &end
	}
	if c.SetAside != nil {
		c.SetAside = new(*c.SetAside)
		c.SetAside.Reason = fitText(c.SetAside.Reason, maxText)
	}
	if c.Recover != nil {
		c.Recover = new(*c.Recover)
		c.Recover.Reason = fitText(c.Recover.Reason, maxLoss)
	}
	if c.Move != nil && c.Move.Cause == ParticipantLost {
		c.Move = new(*c.Move)
		c.Move.By = fitText(c.Move.By, maxParticipantLoss)
	}
	return c
}

// fitText returns text as valid UTF-8, which JSON does not lengthen, of at most size bytes. It
// leaves out the middle, since a reason ends with where it happened and what to do.
func fitText(text string, size int) string {
	const gap = " [...] "
	if text = strings.ToValidUTF8(text, "\uFFFD"); len(text) <= size {
		return text
	}
	half := (size - len(gap)) / 2
	return strings.ToValidUTF8(text[:half]+gap+text[len(text)-half:], "")
}
