package command

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/summary"
)

// loadJSON is the load of a job in the output of status and map.
type loadJSON struct {
	Measured   bool             `json:"measured"`
	Imbalance  float64          `json:"imbalance,omitempty"`
	LastChange *mapChangeJSON   `json:"last_change,omitempty"`
	Nodes      []nodeLoadJSON   `json:"nodes"`
	Regions    []regionLoadJSON `json:"regions"`
}

type mapChangeJSON struct {
	Number uint64  `json:"number"`
	Time   float64 `json:"time_s"`
	Moved  int     `json:"moved"`
	Before float64 `json:"imbalance_before"`
	After  float64 `json:"imbalance_after"`
	Pause  float64 `json:"pause_s,omitempty"`
}

type nodeLoadJSON struct {
	Node    string `json:"node"`
	Regions int    `json:"regions"`
	workJSON
}

type regionLoadJSON struct {
	Region int    `json:"region"`
	Node   string `json:"node"`
	workJSON
	// Min and Max are the corners of the region's box. Only the map command sets them.
	Min []float64 `json:"min,omitempty"`
	Max []float64 `json:"max,omitempty"`
	// Apart is the number, from 1, of the set that the region keeps apart. Only map sets it.
	Apart int `json:"apart,omitempty"`
}

// workJSON is the sum of the loads of some regions.
type workJSON struct {
	Busy     float64 `json:"busy"`
	Rate     float64 `json:"events_per_s"`
	Entities int     `json:"entities"`
	Ghosts   int     `json:"ghosts"`
}

func (w workJSON) plus(l loadbalance.Load) workJSON {
	return workJSON{w.Busy + l.Busy, w.Rate + math.Round(l.Events), w.Entities + l.Entities, w.Ghosts + l.Ghosts}
}

// jobLoad returns nil for a job that has no regions yet.
func jobLoad(j api.JobStatus) *api.Load {
	if j.Progress == nil {
		return nil
	}
	return j.Progress.Load
}

func newLoadJSON(l *api.Load) *loadJSON {
	if l == nil {
		return nil
	}
	out := &loadJSON{Measured: l.Measured, Imbalance: l.Imbalance}
	if c := l.Last; c != nil {
		out.LastChange = &mapChangeJSON{c.Number, c.At.Seconds(), c.Moved, c.Before, c.After, c.Pause.Seconds()}
	}
	for i, r := range l.Regions {
		out.Regions = append(out.Regions, regionLoadJSON{Region: i, Node: r.Node, workJSON: workJSON{}.plus(r.Load)})
		k := slices.IndexFunc(out.Nodes, func(n nodeLoadJSON) bool { return n.Node == r.Node })
		if k < 0 {
			k, out.Nodes = len(out.Nodes), append(out.Nodes, nodeLoadJSON{})
		}
		out.Nodes[k] = nodeLoadJSON{r.Node, out.Nodes[k].Regions + 1, out.Nodes[k].plus(r.Load)}
	}
	return out
}

func balanceFacts(j api.JobStatus) [][2]string {
	var facts [][2]string
	for _, name := range tuningNames() {
		facts = append(facts, [2]string{name, j.Spec.Values.Get(name)})
	}
	l := jobLoad(j)
	if l.Imbalance > 0 {
		facts = append(facts, [2]string{"imbalance", fmt.Sprintf("%.2f (ratio of maximum to mean worker load)", l.Imbalance)})
	}
	last := "never"
	if c := l.Last; c != nil {
		last = fmt.Sprintf("change %d at %v moved about %s entities (maximum/mean region load %.2f -> %.2f)",
			c.Number, c.At, summary.Group(uint64(c.Moved)), c.Before, c.After)
		if c.Pause > 0 {
			last += fmt.Sprintf(", pause %v", c.Pause.Round(10*time.Microsecond))
		}
	}
	return append(facts, [2]string{"rebalanced", last})
}

// describeLoad prints a job's balance and its load by node and by region. It prints nothing if the
// job has no regions yet.
func (e *Env) describeLoad(j api.JobStatus) error {
	l := newLoadJSON(jobLoad(j))
	if l == nil {
		return nil
	}
	heads := []string{"BUSY", "EVENTS/S", "ENTITIES", "GHOSTS"}
	switch {
	case !l.Measured:
		heads = nil
	case j.Phase.Ended():
		heads = heads[:3]
	}
	row := func(first, second string, w workJSON) []string {
		return []string{first, second, fmt.Sprintf("%.0f %%", 100*w.Busy), short(w.Rate), summary.Group(uint64(w.Entities)), summary.Group(uint64(w.Ghosts))}[:2+len(heads)]
	}
	rows := [][]string{nil, append([]string{"NODE", "REGIONS"}, heads...)}
	for _, n := range l.Nodes {
		rows = append(rows, row(n.Node, strconv.Itoa(n.Regions), n.workJSON))
	}
	rows = append(rows, nil, append([]string{"REGION", "NODE"}, heads...))
	for _, r := range l.Regions {
		rows = append(rows, row(strconv.Itoa(r.Region), r.Node, r.workJSON))
	}
	if err := e.printFacts(balanceFacts(j)); err != nil {
		return err
	}
	return e.Table(rows)
}

// describeCurrentLoad prints the load of the run that is under way. With several, the tables would
// bury the list of jobs, so it says where to find them.
func (e *Env) describeCurrentLoad(jobs []api.JobStatus) error {
	runs := slices.DeleteFunc(slices.Clone(jobs), func(j api.JobStatus) bool {
		l := jobLoad(j)
		return l == nil || !l.Measured || j.Phase.Ended()
	})
	switch len(runs) {
	case 0:
		return nil
	case 1:
		return cmp.Or(e.Printf("\nload of %s\n", summary.OneLine(runs[0].ID)), e.describeLoad(runs[0]))
	}
	return e.Printf("\n%s status JOB shows the load of a job\n", e.Program)
}
