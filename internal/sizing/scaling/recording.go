package scaling

import (
	"encoding/binary"
	"time"

	"github.com/simnode/simnode/sim"
)

// Recording describes the observations of a flock, and their costs. The zero value records nothing.
type Recording struct {
	// Observations is the number of observations that a member makes in one simulated second.
	Observations float64
	// Bytes is the size of one observation in a frame.
	Bytes float64
	// Encode is the time that a member takes for one observation.
	Encode time.Duration
	// Merge is the time that the recorder takes to decode and merge one observation, on any of its
	// cores.
	Merge time.Duration
	// Measure is the time that the recorder takes to add one observation to the statistics. This
	// step is serial.
	Measure time.Duration
	// Cores is the number of cores that record; 0 means one.
	Cores int
}

// observationFrame charges the member for its observations since the last flush. The frame holds
// only their number, and is nil if there are none.
func (e *engine) observationFrame() []byte {
	costs := &e.c.Recording
	before := func(t sim.Time) uint64 { return uint64(t.Seconds() * costs.Observations) }
	n := before(e.at) - before(e.flushedAt)
	if n == 0 {
		return nil
	}
	e.h.charge(time.Duration(n) * costs.Encode)
	e.h.chargeBytes(int(float64(n) * costs.Bytes))
	return binary.LittleEndian.AppendUint64(nil, n)
}

func (e *engine) Record(_ int, _ uint64, frame []byte) error {
	e.c.recorded += binary.LittleEndian.Uint64(frame)
	return nil
}

// recordingTime returns how long the recorder takes for a number of observations. Its links read
// their bytes in parallel.
func (c *cluster) recordingTime(observations float64) time.Duration {
	costs := &c.Recording
	shared := float64(costs.Merge) + float64(costs.Bytes*c.Byte)
	each := float64(costs.Measure) + shared/float64(max(costs.Cores, 1))
	return time.Duration(observations * each)
}
