package node

import (
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestABlockOfRowsIsReusedOnceTheSinkHasHadThem(t *testing.T) {
	for recorded, isReused := range map[sim.Time]bool{19: false, 20: false, 21: true} {
		var b obsBatch
		b.turnRows(10, 1)
		first := b.newRow(1)
		first[0] = 7
		b.turnRows(20, 1)
		b.turnRows(30, recorded)
		row := b.newRow(1)
		if got := &row[0] == &first[0]; got != isReused || row[0] != 0 {
			t.Errorf("rows up to 20, recorded before %d: reused %v with the byte %d, want %v and 0",
				recorded, got, row[0], isReused)
		}
	}
}
