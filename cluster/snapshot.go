package cluster

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"github.com/hashicorp/raft"

	"github.com/simnode/simnode/internal/base/stored"
)

// snapshotFormat lists the migrations of this package's part of a snapshot; the FSM versions its
// own data. The migrations run in memory, after the checksum has been verified.
func snapshotFormat() stored.Format[*snapshotContent] {
	return stored.Format[*snapshotContent]{Oldest: 1, Migrations: []func(*snapshotContent) error{
		func(*snapshotContent) error { return nil }, // version 2 can have flagShrunk
	}}
}

// snapshotContent is a decoded snapshot.
type snapshotContent struct {
	formation    uint64
	bootstrapped bool
	shrunk       bool
	applied      uint64
	data         []byte // the FSM's snapshot
}

// A snapshot consists of the magic, '0' plus the version, formation, flags, applied, the
// length of the FSM's data, a CRC-32C of the preceding fields and the data, and the data.
const (
	snapshotMagic = "simsnap"
	snapshotHead  = len(snapshotMagic) + 1 + 8 + 1 + 8 + 8 + 4
	// maxSnapshot is the maximum size of an FSM's snapshot, in bytes.
	maxSnapshot = 16 << 30
)

// The flags of a snapshot.
const (
	flagBootstrapped byte = 1 << iota
	flagShrunk
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

type snapshot struct{ head, data []byte }

// Snapshot implements raft.FSM.
func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	data, err := m.fsm.Snapshot()
	if err != nil {
		return nil, err
	}
	formation, bootstrapped, applied := m.facts()
	head := append(make([]byte, 0, snapshotHead), snapshotMagic...)
	head = append(head, '0'+byte(snapshotFormat().Version()))
	head = binary.LittleEndian.AppendUint64(head, formation)
	var flags byte
	if bootstrapped {
		flags |= flagBootstrapped
	}
	if m.isShrunk() {
		flags |= flagShrunk
	}
	head = append(head, flags)
	head = binary.LittleEndian.AppendUint64(head, applied)
	head = binary.LittleEndian.AppendUint64(head, uint64(len(data)))
	head = binary.LittleEndian.AppendUint32(head, crc32.Update(crc32.Checksum(head, castagnoli), castagnoli, data))
	return &snapshot{head, data}, nil
}

// Persist writes the snapshot.
func (s *snapshot) Persist(sink raft.SnapshotSink) error {
	for _, b := range [][]byte{s.head, s.data} {
		if _, err := sink.Write(b); err != nil {
			return errors.Join(err, sink.Cancel())
		}
	}
	return sink.Close()
}

// Release implements raft.FSMSnapshot.
func (s *snapshot) Release() {}

// Restore implements raft.FSM. A damaged snapshot leaves the state unchanged.
func (m *machine) Restore(r io.ReadCloser) error {
	s, err := readSnapshot(r, snapshotFormat())
	if err := cmp.Or(err, r.Close()); err != nil {
		return err
	}
	if err := m.fsm.Restore(s.data); err != nil {
		return err
	}
	m.mu.Lock()
	m.formation = s.formation
	m.bootstrapped = s.bootstrapped
	m.shrunk = s.shrunk
	m.applied = s.applied
	m.mu.Unlock()
	m.changed()
	return nil
}

func readSnapshot(r io.Reader, format stored.Format[*snapshotContent]) (*snapshotContent, error) {
	head := make([]byte, snapshotHead)
	if _, err := io.ReadFull(r, head); err != nil {
		return nil, fmt.Errorf("snapshot header is truncated: %w", err)
	}
	b, ok := bytes.CutPrefix(head, []byte(snapshotMagic))
	version, b := int(b[0])-'0', b[1:]
	if err := format.Check("the snapshot", version); ok && err != nil {
		return nil, err
	}
	if !ok || b[8] > flagBootstrapped|flagShrunk {
		return nil, fmt.Errorf("snapshot begins with %q, which this version does not support", head[:len(snapshotMagic)+1])
	}
	formation := binary.LittleEndian.Uint64(b)
	flags := b[8]
	applied := binary.LittleEndian.Uint64(b[9:])
	size, sum := binary.LittleEndian.Uint64(b[17:]), binary.LittleEndian.Uint32(b[25:])
	if size > maxSnapshot {
		return nil, fmt.Errorf("snapshot claims %d bytes; the limit is %d", size, int64(maxSnapshot))
	}
	// Allocate for the bytes that are present, not for the size that the header claims.
	var buf bytes.Buffer
	if _, err := io.CopyN(&buf, r, int64(size)); err != nil {
		return nil, fmt.Errorf("snapshot of %d bytes ends after %d: %w", size, buf.Len(), err)
	}
	data := buf.Bytes()
	if data == nil {
		data = []byte{}
	}
	if crc32.Update(crc32.Checksum(head[:snapshotHead-4], castagnoli), castagnoli, data) != sum {
		return nil, errors.New("snapshot is damaged: its checksum does not match")
	}
	s := &snapshotContent{formation, flags&flagBootstrapped != 0, flags&flagShrunk != 0, applied, data}
	return s, format.Upgrade("the snapshot", version, s)
}
