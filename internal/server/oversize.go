package server

import (
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/link"
	"github.com/simnode/simnode/internal/protocol/nodeloop"
)

// jobLinks carries the messages of jobs, and fails a job whose message is too large for a link.
type jobLinks struct {
	links
	node *Node
	// failing holds the epochs whose jobs are being failed.
	failing sync.Map
}

// Send implements links. A message that is too large waits in the outbox, as for a full link, until
// its epoch has ended. So no later message overtakes it, and ends the job with another cause.
func (l *jobLinks) Send(to string, payload []byte) error {
	err := l.links.Send(to, payload)
	if err == nil || !errors.Is(err, link.ErrTooLarge) {
		return err
	}
	p, _ := nodeloop.Decode("", "", payload)
	heard, ok := p.Input.(control.Heard)
	if !ok {
		return err
	}
	epoch := heard.Message.Head().Epoch
	if _, known := l.failing.LoadOrStore(epoch, true); !known {
		content, advice := describeMessage(heard.Message)
		reason := fmt.Errorf("node %s cannot send %s to node %s, since %s is too large for one message: %s",
			l.node.Name(), content, to, bytesize.Format(uint64(len(payload))), advice)
		l.node.group.Go(func() {
			defer l.failing.Delete(epoch)
			l.node.abortEpoch(epoch, diagnosis.MoreNodes.As(useMoreNodes).Wrap(reason))
		})
	}
	return link.ErrFull
}

const useMoreNodes = "use more nodes"

// describeMessage says what a message holds, and how a user can make it smaller.
func describeMessage(m control.Message) (content, advice string) {
	const divide = "divide large states among several entities"
	switch m := m.(type) {
	case *control.Batch:
		return "the events and publications of one time slice",
			"send fewer or smaller events at once, or " + useMoreNodes
	case *control.Parcel:
		return fmt.Sprintf("the entities that migrate at %v", m.At), useMoreNodes + ", or --balance off"
	case *control.Observed:
		return "the observations of one time slice", "record less at once, or " + useMoreNodes
	case *control.Restored:
		return "entities of a checkpoint", divide
	case *control.Final:
		return "final states", divide
	}
	return fmt.Sprintf("a message of type %T", m), "use fewer regions, and shorter error messages"
}

// abortEpoch fails the job that runs in an epoch. It returns once the epoch has ended, or the node
// stops.
func (n *Node) abortEpoch(epoch uint64, reason error) {
	for range wait.Poll(n.ctx, tickEvery) {
		jobs := n.machine.state.Load().Jobs
		i := slices.IndexFunc(jobs, func(j *control.Job) bool { return j.Epoch == epoch && j.Active() })
		if i < 0 {
			return
		}
		n.abort(jobs[i], reason)
	}
}
