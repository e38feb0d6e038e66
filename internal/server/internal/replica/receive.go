package replica

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/protocol/control"
)

// incoming is a copy that is being received. One goroutine processes its messages in order.
type incoming struct {
	from     string
	messages chan copyMessage
}

// Hear handles a message of a copy, or a reply to one, from another node. It does not block: a
// goroutine stores the copy. It returns an error for a message that it refuses.
func (k *Store) Hear(from string, data []byte) error {
	m, err := parseCopy(data)
	if err != nil {
		return err
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if m.op == copyAnswer {
		var r copyReply
		if err := json.Unmarshal(m.body, &r); err != nil {
			return fmt.Errorf("malformed replication response: %w", err)
		}
		if c := k.sent[m.copyID]; c != nil && c.to == from {
			c.answer(r)
		}
		return nil
	}
	if m.epoch != k.epoch {
		return fmt.Errorf("received a copy for epoch %d, but the current epoch is %d", m.epoch, k.epoch)
	}
	in := k.copies[m.copyID]
	if m.op == copyBegin && in == nil {
		in = &incoming{from: from, messages: make(chan copyMessage, 2*copyWindow)}
		k.copies[m.copyID] = in
		k.group.Go(func() { k.receive(in) })
	}
	if in == nil || in.from != from {
		return fmt.Errorf("received a message for a copy of checkpoint %d that was not started", m.number)
	}
	m.body = append([]byte(nil), m.body...)
	select {
	case in.messages <- m:
		return nil
	default:
		return fmt.Errorf("the copy of checkpoint %d exceeds the flow control window", m.number)
	}
}

// receive stores an incoming copy and replies to each of its messages.
func (k *Store) receive(in *incoming) {
	r := &receiver{k: k}
	defer r.abort()
	for m := range in.messages {
		err := r.handle(&m)
		reply := copyReply{}
		if err != nil {
			reply.Error = err.Error()
			k.log.Warn("checkpoint replication abandoned", "job", k.job, "checkpoint", m.number, "from", in.from, "error", err)
		}
		data, _ := json.Marshal(reply) // cannot fail for a struct of one string
		if err := k.send(context.Background(), in.from, append(m.head(copyAnswer, m.serial), data...)); err != nil {
			k.log.Debug("cannot send replication response", "to", in.from, "error", err)
		}
		if err != nil || m.op == copyEnd {
			k.noteAttempt(control.StoreAttempt{Job: k.job, Member: in.from, Err: err})
			k.forget(m.copyID, in)
			return
		}
	}
}

func (k *Store) forget(id copyID, in *incoming) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.copies[id] == in {
		delete(k.copies, id)
	}
}

// receiver writes an incoming copy to the store and the mirror.
type receiver struct {
	k     *Store
	w     *checkpoint.Writer
	files map[string]*os.File
}

func (r *receiver) handle(m *copyMessage) error {
	if m.op == copyBegin {
		return r.begin(m)
	}
	if r.w == nil {
		return errors.New("the start of the copy is missing")
	}
	switch m.op {
	case copyChunks:
		return eachChunk(m.body, r.w.Put)
	case copyFile:
		return r.file(m.epoch, m.body)
	}
	return r.end(m.body)
}

func (r *receiver) begin(m *copyMessage) (err error) {
	var start copyStart
	if err := json.Unmarshal(m.body, &start); err != nil {
		return err
	}
	r.w, err = r.k.write(m.number, m.part, start.Chain, start.Estimate)
	return err
}

// file writes bytes to the mirror of a recorded file. It refuses once the epoch has ended, because
// this node may since have become the recorder and taken over those files.
func (r *receiver) file(epoch uint64, body []byte) error {
	if len(body) < 4 || uint64(binary.LittleEndian.Uint32(body)) > uint64(len(body)-4) {
		return errors.New("a piece of a recorded file is truncated")
	}
	n := binary.LittleEndian.Uint32(body)
	var p copyPiece
	if err := json.Unmarshal(body[4:4+n], &p); err != nil {
		return err
	}
	if p.Name == "" || p.Name != filepath.Base(p.Name) || strings.HasPrefix(p.Name, ".") || p.Offset < 0 {
		return fmt.Errorf("invalid piece of recorded file %q at offset %d", p.Name, p.Offset)
	}
	r.k.mirrorMu.Lock()
	defer r.k.mirrorMu.Unlock()
	if !r.k.inEpoch(epoch) {
		return fmt.Errorf("epoch %d is over", epoch)
	}
	f := r.files[p.Name]
	if f == nil {
		if err := os.MkdirAll(r.k.mirrorDir(), 0o700); err != nil {
			return err
		}
		var err error
		if f, err = os.OpenFile(filepath.Join(r.k.mirrorDir(), p.Name), os.O_RDWR|os.O_CREATE, 0o600); err != nil {
			return err
		}
		if r.files == nil {
			r.files = map[string]*os.File{}
		}
		r.files[p.Name] = f
		if err := f.Truncate(p.Offset); err != nil {
			return err
		}
	}
	_, err := f.WriteAt(body[4+n:], p.Offset)
	return err
}

// end makes the copied part durable, checks its root against the sender's, and then syncs the
// mirrored files. A part with the wrong root gives an error, but stays in the store.
func (r *receiver) end(body []byte) error {
	var sum copySum
	if err := json.Unmarshal(body, &sum); err != nil {
		return err
	}
	for _, d := range sum.Regions {
		if err := r.w.Describe(d); err != nil {
			return err
		}
	}
	w := r.w
	r.w = nil
	part, err := w.Close()
	if err != nil {
		w.Abort()
		return err
	}
	if part.Root != sum.Root {
		return fmt.Errorf("received data has root %s, expected %s", part.Root, sum.Root)
	}
	return r.closeFiles(true)
}

func (r *receiver) closeFiles(sync bool) error {
	var errs []error
	for _, f := range r.files {
		if sync {
			errs = append(errs, f.Sync())
		}
		errs = append(errs, f.Close())
	}
	r.files = nil
	return errors.Join(errs...)
}

// abort discards an unfinished part and closes the mirrored files.
func (r *receiver) abort() {
	if r.w != nil {
		r.w.Abort()
	}
	if err := r.closeFiles(false); err != nil {
		r.k.log.Warn("a mirrored file cannot be closed", "error", err)
	}
}
