package control

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// labelled returns nodes a, b, ... with one worker and the given labels.
func labelled(labels ...string) (nodes []Node) {
	for i, l := range labels {
		nodes = append(nodes, Node{Name: string(rune('a' + i)), Boot: "1", Role: Both, Workers: 1, Alive: true, Labels: l})
	}
	return nodes
}

func TestRegionsGoToNodesWithTheirLabel(t *testing.T) {
	big, fast := Apart{Label: "big"}, Apart{Label: "fast"}
	for _, x := range []struct {
		sets    []Apart
		regions int
		nodes   []Node
		// want lists each region's node and sheet, and the labels that are lacking.
		want string
	}{
		{[]Apart{big}, 0, labelled("", "big", "other"), "a0 a0 b1 b1 c0 c0 []"},
		{[]Apart{{}}, 0, labelled("", "big"), "a0 a1 b0 b1 []"},
		{[]Apart{big}, 0, labelled("", ""), "a0 a1 b0 b1 [big]"},
		{[]Apart{big}, 0, labelled("big", "big"), "a0 a1 b0 b1 []"},
		{[]Apart{{Label: "big", Regions: 1}}, 0, labelled("", "big", "big"), "a0 a0 b0 b1 c0 c0 []"},
		{[]Apart{big, fast}, 0, labelled("fast,big", ""), "a1 a2 b0 b0 []"},
		{[]Apart{big, fast}, 0, labelled("big"), "a0 a1 a2 [fast]"},
		{[]Apart{big}, 2, labelled("", "", "", "big"), "a0 d1 []"},
		{[]Apart{big}, 1, labelled("", "big"), "a []"},
	} {
		job := &Job{ID: "job-1", Apart: x.sets, Spec: Spec{Regions: x.regions}}
		start, _ := startAlone(job, x.nodes, 1)
		var got strings.Builder
		for region, m := range start.Owner {
			if got.WriteString(start.Members[m]); start.Sheets != nil {
				fmt.Fprint(&got, start.Sheets[region])
			}
			got.WriteString(" ")
		}
		if fmt.Fprint(&got, start.Lacking); got.String() != x.want {
			t.Errorf("%v in %d regions on %v: %s, want %s", x.sets, x.regions, x.nodes, &got, x.want)
		}
	}
}

// Whatever the nodes and readers, every epoch is valid and uses each label that is available.
func TestEveryEpochKeepsTiedRegionsOnTheirNodes(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	pick := func(list ...string) string { return list[r.IntN(len(list))] }
	for range 500 {
		job := &Job{ID: "job-1", Spec: Spec{Regions: []int{0, 2, 4, 9}[r.IntN(4)]}}
		for range 1 + r.IntN(3) {
			job.Apart = append(job.Apart, Apart{Regions: r.IntN(3), Label: pick("", "big", "fast")})
		}
		for range 6 {
			var nodes []Node
			var readers []string
			for _, n := range labelled(make([]string, 8)...) {
				if n.Labels, n.Workers = pick("", "", "", "big", "big,fast"), 1+r.IntN(3); len(nodes) == 0 || r.IntN(2) == 0 {
					if nodes = append(nodes, n); slices.Contains(job.Members, n.Name) {
						readers = append(readers, n.Name)
					}
				}
			}
			p := job.assignRegions(nodes, readers, max(len(job.Owner), job.regionsFor(nodes)), leader{})
			if err := checkMembers(p.members, p.boots, p.owner, 0); err != nil || job.checkSheets(p.sheets, p.lacking, len(p.owner)) != nil ||
				slices.ContainsFunc(readers, func(name string) bool { return !slices.Contains(p.members, name) }) {
				t.Fatalf("%v on %v with readers %v: %+v: %v", job.Apart, nodes, readers, p, err)
			}
			counts := make([]int, len(job.Apart)+1)
			for region, sheet := range p.sheets {
				if counts[sheet]++; sheet == 0 {
					continue
				}
				set := job.Apart[sheet-1]
				available := slices.ContainsFunc(nodes, func(n Node) bool { return n.has(set.Label) })
				if available != nodes[named(nodes, p.members[p.owner[region]])].has(set.Label) ||
					slices.Contains(p.lacking, set.Label) != (set.Label != "" && !available) || set.Regions > 0 && counts[sheet] > set.Regions {
					t.Fatalf("%v on %v: region %d of %+v", job.Apart, nodes, region, p)
				}
			}
			job.Members, job.Owner = p.members, p.owner
		}
	}
}

func TestAMapOfOtherSheetsIsNotUsed(t *testing.T) {
	job := &Job{Owner: []int{0, 0, 1}, Sheets: []int{0, 0, 1}, Balance: &Rebalance{Map: []byte{1}, Regions: 3, Sheets: []int{0, 0, 1}}}
	if job.Map() == nil {
		t.Error("the map of the same sheets is dropped")
	}
	if job.Sheets = []int{0, 1, 1}; job.Map() != nil {
		t.Error("the map of other sheets is used")
	}
}
