package node

import (
	"fmt"
	"maps"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/sim"
)

// Each region of a checkpoint counts the entities and events that an edit has dropped from it. The
// count travels among the noted warnings, which are a set, as a line that names the region. Those
// lines are added up for the summary.

const droppedFormat = "dropped in region %d: %d %q"

// droppedNotes returns the lines for the counts of a region, which are keyed by what they count.
func droppedNotes(region uint16, at sim.Time, counts map[string]uint64) (lines []string) {
	for _, what := range slices.Sorted(maps.Keys(counts)) {
		text := fmt.Sprintf("the edited model has dropped the %s at %v", what, at)
		lines = append(lines, fmt.Sprintf(droppedFormat, region, counts[what], text))
	}
	return lines
}

// sumDropped replaces the lines of droppedNotes by their sums.
func sumDropped(noted []string) (lines []string) {
	sums := map[string]uint64{}
	for _, line := range noted {
		var region, count uint64
		var text string
		if _, err := fmt.Sscanf(line, droppedFormat, &region, &count, &text); err == nil {
			sums[text] += count
		} else {
			lines = append(lines, line)
		}
	}
	for _, text := range slices.Sorted(maps.Keys(sums)) {
		lines = append(lines, warning.Markf(warning.EditedModel, "", "%s, %d in all", text, sums[text]))
	}
	return lines
}
