package cluster

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"

	"github.com/simnode/simnode/control"
)

// meta is the metadata that a node announces in gossip.
type meta struct {
	version int // protocol version; encoded first in every version
	boot    string
	role    control.Role
	workers int
	api     string
	// For capacity and draining, see control.Node.
	capacity float64
	draining bool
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
	// bootstrapped is set once that cluster is bootstrapped and accepts commands.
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
)

var roles = []control.Role{control.Both, control.Coordinates, control.Works}

// append appends the encoding of m to b: three strings of at most 64, 200 and 64 bytes, and less
// than 60 other bytes.
func (m *meta) append(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(m.version))
	flags := byte(0)
	for i, on := range []bool{m.leaving, m.running, m.bootstrapped, m.stopping, m.draining} {
		if on {
			flags |= 1 << i
		}
	}
	role := byte(0)
	for i, r := range roles {
		if r == m.role {
			role = byte(i)
		}
	}
	b = append(b, flags, role)
	for _, v := range []uint64{uint64(m.workers), m.instance, m.formation, m.term, math.Float64bits(m.capacity)} {
		b = binary.AppendUvarint(b, v)
	}
	for _, s := range []string{m.boot, m.api, m.release} {
		b = append(b, byte(len(s)))
		b = append(b, s...)
	}
	return b
}

var errMeta = errors.New("metadata is malformed")

// parseMeta decodes metadata. If the protocol version differs, it decodes only the version.
func parseMeta(b []byte, version int) (m meta, err error) {
	if len(b) > maxMeta {
		return m, fmt.Errorf("%w: %d bytes, at most %d", errMeta, len(b), maxMeta)
	}
	v, n := binary.Uvarint(b)
	if n <= 0 || v > 1<<30 {
		return m, fmt.Errorf("%w: no version", errMeta)
	}
	m.version = int(v)
	if m.version != version {
		return m, nil
	}
	b = b[n:]
	if len(b) < 2 || b[0] > 31 || int(b[1]) >= len(roles) {
		return m, fmt.Errorf("%w: flags or role", errMeta)
	}
	m.leaving, m.running, m.bootstrapped, m.stopping = b[0]&1 != 0, b[0]&2 != 0, b[0]&4 != 0, b[0]&8 != 0
	m.draining = b[0]&16 != 0
	m.role = roles[b[1]]
	b = b[2:]
	var workers, capacity uint64
	for _, to := range []*uint64{&workers, &m.instance, &m.formation, &m.term, &capacity} {
		v, n := binary.Uvarint(b)
		if n <= 0 {
			return m, fmt.Errorf("%w: it ends early", errMeta)
		}
		*to, b = v, b[n:]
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
	}{{&m.boot, maxBoot}, {&m.api, maxAPI}, {&m.release, maxRelease}} {
		if len(b) == 0 || int(b[0]) > f.max || len(b) < 1+int(b[0]) {
			return m, fmt.Errorf("%w: a text ends early or is too long", errMeta)
		}
		*f.to, b = string(b[1:1+int(b[0])]), b[1+int(b[0]):]
	}
	if len(b) != 0 || m.boot == "" {
		return m, fmt.Errorf("%w: %d bytes follow, boot id %q", errMeta, len(b), m.boot)
	}
	return m, nil
}
