package lbts

import (
	"fmt"
	"strings"

	"github.com/simnode/simnode/sim"
)

// reportStamp identifies a region's last report. If report is 0, the region has never reported.
type reportStamp struct {
	report uint64 // sequence number among the reports of all regions
	tag    uint64
}

// Mark sets the tag that is recorded with subsequent reports. The package has no clock, so the
// caller supplies a value that never decreases, such as a count of rounds or seconds.
func (s *Solver) Mark(tag uint64) { s.tag = tag }

// Absence describes a region that has not reported recently.
type Absence struct {
	Region int
	// Heard is set if the region has ever reported.
	Heard bool
	// Tag is the tag of its last report.
	Tag uint64
	// Since is the number of reports by other regions since its last one.
	Since uint64
}

func (a Absence) String() string {
	if !a.Heard {
		return fmt.Sprintf("region %d never reported; others reported %d times", a.Region, a.Since)
	}
	return fmt.Sprintf("region %d last reported at mark %d; others have reported %d times since", a.Region, a.Tag, a.Since)
}

// Absent lists the regions that have no report with a tag of since or later.
func (s *Solver) Absent(since uint64) []Absence {
	var list []Absence
	for i, h := range s.lastReport {
		if h.report > 0 && h.tag >= since {
			continue
		}
		list = append(list, Absence{Region: i, Heard: h.report > 0, Tag: h.tag, Since: s.reports - h.report})
	}
	return list
}

// Describe returns a diagnostic for a stalled run, with one line per region: its next event, the
// batches in flight to it, its bound, what limits that bound, and its last report.
func (s *Solver) Describe() string {
	var b strings.Builder
	fmt.Fprintf(&b, "floor %v, cap %v, %d reports\n", s.Floor(), s.limit, s.reports)
	boundOf := s.closed.bounds(s.eff)
	for i := range s.n {
		fmt.Fprintf(&b, "region %d: next event %v", i, s.next[i])
		s.describeInFlight(&b, i)
		fmt.Fprintf(&b, ", granted up to %v", s.granted[i])
		s.describeLimit(&b, i, boundOf)
		if h := s.lastReport[i]; h.report == 0 {
			b.WriteString("; never reported\n")
		} else {
			fmt.Fprintf(&b, "; last report at mark %d, %d reports ago\n", h.tag, s.reports-h.report)
		}
	}
	return b.String()
}

func (s *Solver) describeInFlight(b *strings.Builder, i int) {
	for _, k := range s.pending[i] {
		c := &s.channel[k]
		fmt.Fprintf(b, ", in flight from region %d for %v up to batch %d (received %d)",
			c.from, c.least(), c.at(c.n-1).batch, c.received)
	}
}

// describeLimit describes the cap or the region that limits the bound of region i.
func (s *Solver) describeLimit(b *strings.Builder, i int, boundOf func(int) (sim.Time, int)) {
	bound, by := boundOf(i)
	if bound == sim.Never && s.limit == sim.Never {
		return
	}
	if s.limit <= bound {
		fmt.Fprintf(b, ", held by the cap at %v", s.limit)
		return
	}
	fmt.Fprintf(b, ", held by region %d at %v with lookahead %v", by, s.eff[by], s.closed.At(by, i))
}
