package team

import (
	"fmt"
	"slices"
	"strings"
)

// Reader returns the member that reads a part of a checkpoint from the node source. A member reads
// its own copy.
func Reader(source string, part int, members []string) string {
	if slices.Contains(members, source) {
		return source
	}
	return members[part%len(members)]
}

// Linked reports whether two nodes reach each other, given the list of each of whom it cannot.
func Linked(a, unreachedByA, b, unreachedByB string) bool {
	lists := func(list, name string) bool { return slices.Contains(strings.Split(list, ","), name) }
	return (unreachedByA == "" || !lists(unreachedByA, b)) && (unreachedByB == "" || !lists(unreachedByB, a))
}

// MoveCopy changes who holds a part of a committed checkpoint.
type MoveCopy struct {
	Job    string `json:"job"`
	Number uint64 `json:"number"`
	Part   int    `json:"part"`
	// From is the node that ceases to be a holder, or empty if the part has only one.
	From string `json:"from,omitempty"`
	// To is the node that has made a durable copy, or empty if that of From has vanished.
	To string `json:"to,omitempty"`
}

func (c *MoveCopy) check() error {
	const longestName = 256
	if c.Number == 0 || c.Part < 0 || c.From == c.To || len(c.To) > longestName {
		return fmt.Errorf("invalid move of part %d of checkpoint %d", c.Part, c.Number)
	}
	return nil
}
