package summary

import (
	"fmt"
	"time"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/node"
)

// Paging says what a run has paged since it started or was last resumed or handed over. It depends
// on the machine, so it differs from run to run.
type Paging struct {
	// Bytes is the largest size of the paging file. On nodes, it is the sum over their files.
	Bytes int64 `json:"bytes"`
	// ReadBack is the number of bytes that all processes have read from disks while events ran.
	ReadBack int64 `json:"read_back_bytes"`
	// Waited is the least time in seconds for which a worker has waited for pages, as a mean over
	// all workers.
	Waited float64 `json:"waited_s"`
}

// newPaging returns nil for a run that has put nothing into a paging file.
func newPaging(spent []node.Spent) *Paging {
	p := new(Paging)
	for _, s := range spent {
		p.Bytes += s.Paging.Bytes
		p.ReadBack += s.Paging.ReadBack
		p.Waited += s.Paging.Waited.Seconds() / float64(len(spent))
	}
	if p.Bytes == 0 {
		return nil
	}
	return p
}

// facts returns nothing for a nil p.
func (p *Paging) facts() []report.Fact {
	if p == nil {
		return nil
	}
	text := bytesize.Format(uint64(p.Bytes)) + " of states on disk; "
	readBack := bytesize.Format(uint64(p.ReadBack))
	switch waited := time.Duration(p.Waited * float64(time.Second)).Round(time.Millisecond); {
	case p.ReadBack == 0:
		text += "the run has not waited for pages"
	case waited == 0 && p.ReadBack < p.Bytes/100: // the reads may have been of other files
		text += "the run has hardly waited for pages"
	case waited == 0:
		text += fmt.Sprintf("the run has waited for pages, and read %s back", readBack)
	default:
		text += fmt.Sprintf("the run has waited at least %v for pages, and read %s back", waited, readBack)
	}
	return []report.Fact{{Name: "paging", Value: text}}
}
