package cluster

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/label"
	"github.com/simnode/simnode/internal/base/wire"
	"github.com/simnode/simnode/internal/protocol/control"
)

// meta is the metadata that a node announces in gossip.
type meta struct {
	version int // protocol version; encoded first in every version
	boot    string
	role    control.Role
	workers int
	api     string
	// capacity and draining become the Capacity and Draining of the node's control.Node.
	capacity float64
	draining bool
	// labels becomes its Labels.
	labels string
	// program becomes its Program.
	program string
	health  control.Health
	// release is the program's release, for display.
	release string
	// leaving announces a permanent removal, and stopping a shutdown after which the node may
	// return.
	leaving, stopping bool
	// running is set if the node has joined the Raft log; otherwise it waits for an invitation.
	running bool
	// instance counts how often this process has joined the log.
	instance uint64
	// formation identifies the node's cluster, or is 0 if the node has none.
	formation uint64
	// bootstrapped is set once the node's cluster is bootstrapped and accepts commands.
	bootstrapped bool
	// term is the term in which the node leads, or 0.
	term uint64
}

const (
	maxMeta = 512 // memberlist's limit
	maxBoot = 64
	maxAPI  = 200
	// maxRelease is the number of bytes of the release that are announced.
	maxRelease = 64
	maxProgram = 16
)

var roles = []control.Role{control.Both, control.Coordinates, control.Works}

// append appends the encoding of m to b. It fits into maxMeta, since it has five strings of at
// most 64, 200, 64, 100 and 16 bytes, and at most 60 other bytes. The names of unreached nodes get
// the space that is left.
func (m *meta) append(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(m.version))
	flags := byte(0)
	for i, on := range []bool{m.leaving, m.running, m.bootstrapped, m.stopping, m.draining} {
		if on {
			flags |= 1 << i
		}
	}
	b = append(b, flags, byte(max(slices.Index(roles, m.role), 0)))
	for _, v := range []uint64{uint64(m.workers), m.instance, m.formation, m.term, math.Float64bits(m.capacity)} {
		b = binary.AppendUvarint(b, v)
	}
	for _, s := range []string{m.boot, m.api, m.release, m.labels, m.program} {
		b = append(b, byte(len(s)))
		b = append(b, s...)
	}
	b = append(b, byte(m.health.Faults))
	names := m.health.Unreached
	for names != "" && len(names) > min(maxMeta-len(b)-1, math.MaxUint8) {
		names = names[:max(strings.LastIndexByte(names, ','), 0)]
	}
	b = append(b, byte(len(names)))
	return append(b, names...)
}

var errMeta = errors.New("metadata is malformed")

// parseMeta decodes metadata. If the protocol version differs, it decodes only the version.
func parseMeta(b []byte, version int) (m meta, err error) {
	if len(b) > maxMeta {
		return m, fmt.Errorf("%w: %d bytes, at most %d", errMeta, len(b), maxMeta)
	}
	r := wire.NewReader(b)
	v := r.Uvarint()
	if r.Err() != nil || v > 1<<30 {
		return m, fmt.Errorf("%w: no version", errMeta)
	}
	m.version = int(v)
	if m.version != version {
		return m, nil
	}
	flags, role := r.Uint8(), r.Uint8()
	if r.Err() != nil || flags > 31 || int(role) >= len(roles) {
		return m, fmt.Errorf("%w: invalid flags or role", errMeta)
	}
	m.leaving = flags&1 != 0
	m.running = flags&2 != 0
	m.bootstrapped = flags&4 != 0
	m.stopping = flags&8 != 0
	m.draining = flags&16 != 0
	m.role = roles[role]
	var workers, capacity uint64
	for _, to := range []*uint64{&workers, &m.instance, &m.formation, &m.term, &capacity} {
		*to = r.Uvarint()
	}
	if r.Err() != nil {
		return m, fmt.Errorf("%w: it is truncated", errMeta)
	}
	if workers > 1<<20 {
		return m, fmt.Errorf("%w: %d workers", errMeta, workers)
	}
	m.workers, m.capacity = int(workers), math.Float64frombits(capacity)
	if !control.ValidCapacity(m.capacity) {
		return m, fmt.Errorf("%w: capacity %g", errMeta, m.capacity)
	}
	for _, f := range []struct {
		to  *string
		max int
	}{
		{&m.boot, maxBoot}, {&m.api, maxAPI}, {&m.release, maxRelease}, {&m.labels, label.MaxList},
		{&m.program, maxProgram},
	} {
		text := r.Bytes(int(r.Uint8()))
		if r.Err() != nil || len(text) > f.max {
			return m, fmt.Errorf("%w: a string is truncated or too long", errMeta)
		}
		*f.to = string(text)
	}
	m.health.Faults = control.Faults(r.Uint8())
	m.health.Unreached = string(r.Bytes(int(r.Uint8())))
	if r.Err() != nil {
		return m, fmt.Errorf("%w: its health is truncated", errMeta)
	}
	if r.Len() > 0 || m.boot == "" {
		return m, fmt.Errorf("%w: %d trailing bytes, boot ID %q", errMeta, r.Len(), m.boot)
	}
	if err := label.CheckList(m.labels); err != nil {
		return m, fmt.Errorf("%w: %w", errMeta, err)
	}
	return m, nil
}
