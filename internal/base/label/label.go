// Package label checks the labels by which a scenario ties regions to nodes. A node's labels are
// one text, separated by commas, which keeps the types that carry them comparable.
package label

import (
	"fmt"
	"slices"
	"strings"
)

const (
	// MaxLength is the maximum length of a label.
	MaxLength = 32
	// MaxList is the maximum length of a node's labels together, so that they fit into gossip.
	MaxList = 100
	// Pattern is a regular expression for the characters of a label.
	Pattern = "^[A-Za-z0-9._-]+$"
)

// Check returns an error unless text is one label.
func Check(text string) error {
	foreign := func(c rune) bool {
		return !(('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z') || ('0' <= c && c <= '9') || strings.ContainsRune("._-", c))
	}
	if text == "" || len(text) > MaxLength || strings.ContainsFunc(text, foreign) {
		return fmt.Errorf("%.40q is not a valid label: use 1 to %d letters, digits, '.', '-' and '_'", text, MaxLength)
	}
	return nil
}

// CheckList returns an error unless list holds the labels of a node. It may be empty.
func CheckList(list string) error {
	if len(list) > MaxList {
		return fmt.Errorf("the labels have %d characters in total: use fewer or shorter ones, up to %d including commas",
			len(list), MaxList)
	}
	for _, text := range Split(list) {
		if err := Check(text); err != nil {
			return err
		}
	}
	return nil
}

// Split returns the labels in a list.
func Split(list string) []string {
	if list == "" {
		return nil
	}
	return strings.Split(list, ",")
}

// Has reports whether a list has the label.
func Has(list, label string) bool { return slices.Contains(Split(list), label) }

// Deal returns the list of each of n equal nodes. The nodes go in turn to the entities without a
// label and to each label. If there are too few for that, labels share a node.
func Deal(labels []string, n int) []string {
	lists := make([]string, n)
	for i := range lists {
		if turn := i % (len(labels) + 1); turn > 0 {
			lists[i] = labels[turn-1]
		}
	}
	for i := n - 1; i < len(labels); i++ {
		node := n - 1 - i%max(n-1, 1)
		if longer := strings.TrimPrefix(lists[node]+","+labels[i], ","); len(longer) <= MaxList {
			lists[node] = longer
		}
	}
	return lists
}
