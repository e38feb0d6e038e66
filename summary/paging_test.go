package summary

import (
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/node"
)

func TestTheSummarySaysWhenARunHasWaitedForPages(t *testing.T) {
	spent := func(name string, readBack int64, waited time.Duration) node.Spent {
		cost := paging.Cost{Bytes: 400e6, ReadBack: readBack, Waited: waited}
		return node.Spent{Node: name, Wall: 10 * time.Second, Handlers: 10 * time.Second, Paging: cost}
	}
	for _, c := range []struct {
		spent         []node.Spent
		paging, limit string
	}{
		{[]node.Spent{spent("", 0, 0)},
			"400.0 MB of states on disk; the run has not waited for pages", "handlers (handlers 100 %)"},
		{[]node.Spent{spent("", 20e3, 0)},
			"400.0 MB of states on disk; the run has hardly waited for pages", "handlers (handlers 100 %)"},
		{[]node.Spent{spent("", 2e9, time.Second)},
			"400.0 MB of states on disk; the run has waited at least 1s for pages, and read 2.0 GB back",
			"handlers (handlers 90 %, waiting for pages 10 %)"},
		{[]node.Spent{spent("a", 1e9, 8*time.Second), spent("b", 1e9, 4*time.Second)},
			"800.0 MB of states on disk; the run has waited at least 6s for pages, and read 2.0 GB back",
			"waiting for pages (pages 60 %, handlers 40 %)"},
	} {
		got, limit := newPaging(c.spent).facts()[0].Value, newLimit(c.spent, 10*time.Second, "").String()
		if got != c.paging || limit != c.limit {
			t.Errorf("got %q and %q, want %q and %q", got, limit, c.paging, c.limit)
		}
	}
	if facts := newPaging([]node.Spent{{Wall: time.Second}}).facts(); facts != nil {
		t.Errorf("a run without paging has %v", facts)
	}
}
