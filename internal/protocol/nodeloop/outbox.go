package nodeloop

import (
	"errors"
	"slices"
	"sync/atomic"

	"github.com/simnode/simnode/internal/protocol/link"
)

// lane is a destination: any process of a node, or the one with a given boot ID. Each lane
// preserves its order and never blocks another.
type lane struct{ to, boot string }

// waiting is a queued payload, with the epoch that it belongs to.
type waiting struct {
	epoch   uint64
	payload []byte
}

// Outbox queues payloads whose link is full, or is not yet connected to the process that they are
// addressed to. They are dropped when their epoch ends. Only Bytes and Backlogged may be called
// concurrently with the loop.
type Outbox struct {
	host  Host
	limit int64
	// epoch is the one in which this node is a member, or 0.
	epoch  uint64
	queued map[lane][]waiting
	// lanes lists the keys of queued in a deterministic order.
	lanes []lane
	bytes atomic.Int64
}

// Bytes returns the size of all queued payloads.
func (o *Outbox) Bytes() int64 { return o.bytes.Load() }

// Backlogged reports whether so much is queued that the run should slow down.
func (o *Outbox) Backlogged() bool { return o.Bytes() > o.limit }

// Send sends or queues a payload for another node. If boot is not empty, only that process of the
// node may receive it.
func (o *Outbox) Send(to, boot string, payload []byte) { o.sendIn(o.epoch, to, boot, payload) }

// sendIn is Send for a payload of any epoch.
func (o *Outbox) sendIn(epoch uint64, to, boot string, payload []byte) {
	dst := lane{to, boot}
	if len(o.queued[dst]) == 0 {
		if o.offer(dst, payload) {
			return
		}
		o.lanes = append(o.lanes, dst)
	}
	o.queued[dst] = append(o.queued[dst], waiting{epoch, payload})
	o.bytes.Add(int64(len(payload)))
}

// offer passes a payload to its link. It returns false if the payload must be retried.
func (o *Outbox) offer(dst lane, payload []byte) bool {
	if dst.boot != "" && o.host.Boot(dst.to) != dst.boot {
		return false
	}
	err := o.host.Send(dst.to, payload)
	if errors.Is(err, link.ErrFull) {
		return false
	}
	if err != nil {
		// The peer is gone or this node is shutting down. The protocol will notice the silence.
		o.host.SendFailed(dst.to, err)
	}
	return true
}

// flush retries the queued payloads.
func (o *Outbox) flush() {
	wasBacklogged := o.Backlogged()
	blocked := o.lanes[:0]
	for _, dst := range o.lanes {
		list := o.queued[dst]
		for len(list) > 0 && o.offer(dst, list[0].payload) {
			o.bytes.Add(-int64(len(list[0].payload)))
			list[0] = waiting{}
			list = list[1:]
		}
		if len(list) == 0 {
			delete(o.queued, dst)
			continue
		}
		o.queued[dst] = list
		blocked = append(blocked, dst)
	}
	o.lanes = blocked
	if wasBacklogged && !o.Backlogged() {
		o.host.BacklogEnded()
	}
}

// discard drops the payloads of the epochs that are over.
func (o *Outbox) discard(isOver func(epoch uint64) bool) {
	wasBacklogged := o.Backlogged()
	o.lanes = slices.DeleteFunc(o.lanes, func(dst lane) bool {
		o.queued[dst] = slices.DeleteFunc(o.queued[dst], func(w waiting) bool {
			if isOver(w.epoch) {
				o.bytes.Add(-int64(len(w.payload)))
			}
			return isOver(w.epoch)
		})
		isEmpty := len(o.queued[dst]) == 0
		if isEmpty {
			delete(o.queued, dst)
		}
		return isEmpty
	})
	if wasBacklogged && !o.Backlogged() {
		o.host.BacklogEnded()
	}
}
