package spatial

import (
	"math"
	"testing"
	"time"
)

// BenchmarkCellsAgainstTree alternates between a scene that chooses its own structure and one that
// keeps every entity in its R-tree.
//
//	go test ./spatial -run XXX -bench CellsAgainstTree -benchtime 20x
//
// On an EPYC core with 50,000 entities, the speedups are: flock 13, at rest 6.5, sparse and at rest
// 2.2, distant towns 12, hopping 4.5, 1% very fast 4.0, worldwide 15.
func BenchmarkCellsAgainstTree(b *testing.B) {
	const entities, steps = 50_000, 10_000
	for _, p := range populations {
		b.Run(p.name, func(b *testing.B) {
			sides := [2]*indexedPopulation{p.buildIndex(b, entities), p.buildIndex(b, entities)}
			tree := sides[1].index.scene
			tree.tuning.treeSavings = math.MaxInt
			tree.rebuild()
			tree.tuning.rebuildCost = inf
			var took [2]float64
			for b.Loop() {
				for i, c := range sides {
					begun := time.Now()
					for range steps {
						c.step(lookAround)
					}
					took[i] += float64(time.Since(begun))
				}
			}
			if sides[0].found != sides[1].found || tree.boxes.Len() < entities-1 {
				b.Fatalf("%d hits against %d, with %d in the tree", sides[0].found, sides[1].found, tree.boxes.Len())
			}
			b.ReportMetric(took[0]/float64(b.N*steps), "ns/op")
			b.ReportMetric(took[1]/took[0], "x-tree")
		})
	}
}
