package chaos

import (
	"bufio"
	"fmt"
	"io"
	"strconv"
	"strings"
)

// readCorpus reads a list of seeds, one per line, each optionally followed by a note. It skips
// blank lines and lines that start with #.
func readCorpus(r io.Reader) (seeds []uint64, err error) {
	lines := bufio.NewScanner(r)
	for n := 1; lines.Scan(); n++ {
		line := strings.TrimSpace(lines.Text())
		if line == "" || line[0] == '#' {
			continue
		}
		seed, err := strconv.ParseUint(strings.Fields(line)[0], 10, 64)
		if err != nil {
			return nil, fmt.Errorf("line %d of the corpus: %q does not begin with a seed", n, line)
		}
		seeds = append(seeds, seed)
	}
	return seeds, lines.Err()
}
