package server

import (
	"context"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sim"
)

// sendResult sends this member's part of the result to the recorder, as fast as the links take it.
// If the run has failed, it sends only an empty last piece.
func (e *executor) sendResult(s *task, at sim.Time, how control.Ending) error {
	if how == control.EndFailed {
		e.input(control.FinalPart{Epoch: s.job.Epoch, Last: true})
		return nil
	}
	recorder := s.job.Members[s.job.Recorder]
	return guard("the encoding of final states", func() error {
		e.sendFinalAgents(s, at, how)
		return s.part.Result(at, func(piece []byte, last bool) error {
			e.awaitLink(s.ctx, recorder)
			if err := e.room(s.ctx, recorder); err != nil {
				return err
			}
			e.awaitRecorder()
			e.input(control.FinalPart{Epoch: s.job.Epoch, Data: piece, Last: last})
			return nil
		})
	})
}

// maxResultInFlight is how many bytes of a result or restore may wait on a link. All members
// send at once, so a full window would gain little, and take memory when that is fullest.
const maxResultInFlight = 2 << 20

// awaitLink waits until the link to a node has room for another piece, or ctx is done.
func (e *executor) awaitLink(ctx context.Context, to string) {
	for e.unacknowledged != nil && e.unacknowledged(to) > maxResultInFlight && ctx.Err() == nil {
		time.Sleep(2 * retryEvery)
	}
}
