package chaos

import (
	"bytes"
	"time"
)

// network models the connections between processes.
type network struct {
	w *world
	r *stream
	// cut[from][to] counts the active faults that block frames in that direction.
	cut [][]int
	// healedAt[from][to] is when such a fault last ended, or 0.
	healedAt [][]time.Duration
	// conn[a][b], with a < b, is the number of the current connection between two nodes. Frames of
	// an earlier connection are lost.
	conn [][]int
	// line[from][to] holds the frames in flight on a stream connection, in order.
	line [][][][]byte
	// due[from][to] counts the frames that would have arrived if the stream were not blocked. heal
	// schedules their arrival again.
	due [][]int
	// last[from][to] is the latest arrival time scheduled on a stream. No later frame arrives
	// before it, which keeps the order.
	last [][]time.Duration
	// Frame counters for the report.
	frames, lost, twice, harmed uint64
}

func newNetwork(w *world, seed uint64, nodes int) *network {
	return &network{
		w: w, r: newStream(seed, streamNetwork), cut: square[int](nodes), conn: square[int](nodes),
		line: square[[][]byte](nodes), due: square[int](nodes), last: square[time.Duration](nodes),
		healedAt: square[time.Duration](nodes),
	}
}

// square returns a table with an entry for each pair of nodes.
func square[T any](nodes int) (rows [][]T) {
	for range nodes {
		rows = append(rows, make([]T, nodes))
	}
	return rows
}

func (n *network) connection(a, b int) *int { return &n.conn[min(a, b)][max(a, b)] }

// transmit sends a frame. The caller must not modify the frame afterwards.
func (n *network) transmit(from, to int, frame []byte) {
	n.frames++
	n.w.trace.fold(uint64(from)<<32|uint64(to), uint64(len(frame)))
	if n.w.settings.net.stream {
		n.queue(from, to, frame)
		return
	}
	s := &n.w.settings.net
	if n.r.Bernoulli(s.loss) || n.cut[from][to] > 0 {
		n.lost++
		return
	}
	if n.r.Bernoulli(s.harm) {
		n.harmed++
		damaged := append([]byte(nil), frame...)
		damaged[n.r.n(len(frame))] ^= 1 << n.r.n(8)
		n.datagram(from, to, damaged, true)
	}
	n.datagram(from, to, frame, false)
	if n.r.Bernoulli(s.twice) {
		n.twice++
		n.datagram(from, to, bytes.Clone(frame), false) // the receiver may modify a frame
	}
}

func (n *network) delay() time.Duration {
	s := &n.w.settings.net
	d := s.delay
	if s.jitter > 0 {
		d += n.r.exp(s.jitter)
	}
	if n.r.Bernoulli(s.spike) {
		d += n.r.exp(s.spikeDelay)
	}
	return d
}

func (n *network) datagram(from, to int, frame []byte, damaged bool) {
	n.w.after(n.delay(), func() {
		if n.cut[from][to] > 0 {
			n.lost++
			return
		}
		n.w.hosts[to].arrive(from, frame, damaged)
	})
}

// queue sends a frame on a stream, which preserves order.
func (n *network) queue(from, to int, frame []byte) {
	n.line[from][to] = append(n.line[from][to], frame)
	n.expect(from, to)
}

// expect schedules the arrival of a stream's next frame.
func (n *network) expect(from, to int) {
	at := max(n.w.now+n.delay(), n.last[from][to])
	n.last[from][to] = at
	conn := n.connection(from, to)
	number := *conn
	n.w.at(at, func() {
		switch {
		case number != *conn:
		case n.cut[from][to] > 0:
			n.due[from][to]++
		default:
			frame := n.line[from][to][0]
			n.line[from][to] = n.line[from][to][1:]
			n.w.hosts[to].arrive(from, frame, false)
		}
	})
}

// sever blocks frames from one node to another.
func (n *network) sever(from, to int) {
	if from != to {
		n.cut[from][to]++
		n.w.changed()
	}
}

// heal undoes one sever.
func (n *network) heal(from, to int) {
	if from == to {
		return
	}
	n.cut[from][to]--
	n.healedAt[from][to] = n.w.now
	n.w.changed()
	if n.cut[from][to] > 0 || !n.w.settings.net.stream {
		return
	}
	if n.r.Bernoulli(n.w.settings.net.breaksAfterHealing) {
		n.reset(from, to)
		return
	}
	due := n.due[from][to]
	n.due[from][to] = 0
	for range due {
		n.expect(from, to)
	}
}

// reset breaks the connection between two nodes, and both ends reconnect. Frames in flight on a
// stream are lost; datagrams still arrive.
func (n *network) reset(a, b int) {
	if a == b {
		return
	}
	*n.connection(a, b)++
	for _, d := range [][2]int{{a, b}, {b, a}} {
		n.lost += uint64(len(n.line[d[0]][d[1]]))
		n.line[d[0]][d[1]], n.due[d[0]][d[1]] = nil, 0
	}
	n.w.hosts[a].reconnected(b)
	n.w.hosts[b].reconnected(a)
}

// wasCut reports whether frames between two nodes have been blocked since a time.
func (n *network) wasCut(a, b int, since time.Duration) bool {
	return n.cut[a][b]+n.cut[b][a] > 0 || max(n.healedAt[a][b], n.healedAt[b][a]) > max(since, 0)
}

// connected reports whether two nodes are running and can reach each other.
func (n *network) connected(a, b int) bool {
	return n.w.hosts[a].running() && n.w.hosts[b].running() && n.cut[a][b] == 0 && n.cut[b][a] == 0
}
