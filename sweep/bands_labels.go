package sweep

import (
	"bytes"
	"encoding/binary"
	"math"
)

// labelTallies sums up the curves of each label of one series at one point. A label of a series by
// key need not occur in every run. It then counts as 0, unless the series is a sample.
type labelTallies struct {
	// labels are in the order in which they first occurred.
	labels  []string
	tallies map[string]*bandTally
	// replications lists the runs so far.
	replications []int
}

func (l *labelTallies) add(replication int, c Curve, antithetic bool) {
	present := map[string][]byte{}
	for _, label := range c.Labels {
		present[label.Label] = label.Values
		if l.tallies[label.Label] == nil {
			l.begin(label.Label, c.withValues(nil), antithetic)
		}
	}
	for _, label := range l.labels {
		l.tallies[label].add(replication, c.withValues(present[label]), antithetic)
	}
	l.replications = append(l.replications, replication)
}

// begin adds a label, with the curve that stands for it in the earlier runs.
func (l *labelTallies) begin(label string, absent Curve, antithetic bool) {
	t := new(bandTally)
	for _, earlier := range l.replications {
		t.add(earlier, absent, antithetic)
	}
	if l.tallies == nil {
		l.tallies = map[string]*bandTally{}
	}
	l.tallies[label] = t
	l.labels = append(l.labels, label)
}

// withValues returns the curve of one label, or for nil that of a label which has not occurred.
func (c Curve) withValues(values []byte) Curve {
	if values == nil {
		absent := float32(0)
		if c.Sample {
			absent = float32(math.NaN())
		}
		values = bytes.Repeat(binary.LittleEndian.AppendUint32(nil, math.Float32bits(absent)), c.intervals())
	}
	c.Values = values
	c.Labels = nil
	return c
}
