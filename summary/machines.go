package summary

import (
	"bytes"
	"fmt"

	"github.com/simnode/simnode/internal/results/timeshares"
)

// printMachines prints how the machines of a production line have spent their time, if there are any.
func (s *Summary) printMachines(b *bytes.Buffer) {
	tree, _ := s.tree() // the callers have decoded the results before
	line := timeshares.Read(tree[timeshares.Result])
	if line == nil {
		return
	}
	for _, text := range line.Text(OneLine) {
		fmt.Fprintf(b, "  %s\n", text)
	}
	b.WriteString("\n")
}
