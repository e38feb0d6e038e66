package node_test

import (
	"context"
	"encoding/hex"
	"strconv"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// tape keeps what was observed as text: time, key, sequence, index and entity, and after a colon
// series, value, row, kind and operation.
type tape struct{ lines []string }

func (s *tape) Observe(obs []sim.Observation) error {
	var b []byte
	number := func(n uint64, base int, then string) { b = append(strconv.AppendUint(b, n, base), then...) }
	for _, o := range obs {
		b = b[:0]
		number(uint64(o.Time), 10, " ")
		number(o.Key, 16, " ")
		number(o.Seq, 16, " ")
		number(uint64(o.Index), 10, " ")
		number(uint64(o.Entity), 10, ": ")
		number(uint64(o.Series), 10, " ")
		b = append(strconv.AppendFloat(b, o.Value, 'g', -1, 64), ' ')
		b = append(hex.AppendEncode(b, o.Row), ' ')
		number(uint64(o.Kind), 10, " ")
		number(uint64(o.Op), 10, "")
		s.lines = append(s.lines, string(b))
	}
	return nil
}

func firstDifference(a, b []string) int {
	for i := range max(len(a), len(b)) {
		if lineAt(a, i) != lineAt(b, i) {
			return i
		}
	}
	return -1
}

func lineAt(s []string, i int) string {
	if i < len(s) {
		return s[i]
	}
	return "(none)"
}

func mustRun(t testing.TB, p *sim.Program, o node.Options) *node.Outcome {
	t.Helper()
	out, err := node.Run(context.Background(), p, o)
	if err != nil {
		t.Fatalf("%d regions, %d workers: %v", o.Regions, o.Workers, err)
	}
	return out
}
