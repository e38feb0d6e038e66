package cluster

import (
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

// costlyFSM takes a second for each command.
type costlyFSM struct{ FSM }

func (f costlyFSM) Apply(index uint64, command []byte) []byte {
	time.Sleep(time.Second)
	return f.FSM.Apply(index, command)
}

// A node that is stopped while it replays its log finishes one command, answers all who wait, and
// loses nothing.
//
//simnode:race
func TestStopWhileReplayingTheLog(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		tc := memCluster(t, 1, nil)
		defer tc.stop()
		n := tc.nodes[0]
		for i := range 200 {
			apply(t, n, fmt.Sprint(i))
		}
		tc.halt(n)
		n.prepare = func(c *Config, w network, s stores) (network, stores) {
			c.FSM = costlyFSM{c.FSM}
			return w, s
		}
		for range 10 {
			tc.start(0)
			eventually(t, "the replay to begin", func() bool { return len(n.fsm.list()) > 0 })
			applied := make(chan error)
			go func() {
				_, err := n.Apply(t.Context(), []byte("0"))
				applied <- err
			}()
			synctest.Wait()
			began, rep, m := time.Now(), n.replica(), n.machine
			tc.halt(n)
			if took := time.Since(began); took > 1500*time.Millisecond {
				t.Errorf("Stop took %v", took)
			}
			if err := <-applied; !errors.Is(err, errStopped) {
				t.Errorf("a waiting command got %v", err)
			}
			if _, err := (stoppable{m, rep.stopped}).Snapshot(); err == nil || len(n.events.terms) > 0 {
				t.Error("an incomplete state was used for a snapshot or for leading")
			}
		}
		n.prepare = nil
		tc.start(0)
		agree(t, tc.nodes, 200)
	})
}
