// Package yamltree reads the YAML of scenarios into a tree whose values know their places, changes
// such a tree, and writes it again.
package yamltree

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/formats/flaw"
)

// Kind is the form of a value.
type Kind uint8

// The kinds of values. Their numbers are part of the hashes of scenarios.
const (
	Null Kind = iota
	Scalar
	List
	Mapping
)

func (k Kind) String() string {
	return [...]string{"nothing", "a single value", "a list", "a mapping"}[k]
}

// Node is a value in a scenario's tree, which covers the subset of YAML that scenarios use.
type Node struct {
	Kind    Kind
	At      flaw.Place
	Text    string
	Items   []*Node
	Entries []*Entry
	// AfterBareComma is set if the value follows a comma without a space, like the 000 of [1,000].
	AfterBareComma bool
	// MadeUp is set if Text is not what is written in the file at At. A default is an example.
	MadeUp bool
	// TextAt, if not nil, is where the text of a MadeUp node is written in the file. For an alias,
	// it is the place of the anchor.
	TextAt *flaw.Place
}

// Entry is a key of a section with its value.
type Entry struct {
	Key   string
	At    flaw.Place
	Value *Node
}

// Get returns the first entry with the key, or nil.
func (n *Node) Get(key string) *Entry {
	if n == nil {
		return nil
	}
	for _, e := range n.Entries {
		if e.Key == key {
			return e
		}
	}
	return nil
}

// Present returns the value of a key, or nil if it is missing or null.
func (n *Node) Present(key string) *Node {
	if e := n.Get(key); e != nil && e.Value.Kind != Null {
		return e.Value
	}
	return nil
}

// Child returns the value below n at a step of a path: a key or the index of a list.
func (n *Node) Child(step string) *Node {
	if n.Kind == List {
		if i, err := strconv.Atoi(step); err == nil && i >= 0 && i < len(n.Items) {
			return n.Items[i]
		}
		return nil
	}
	if e := n.Get(step); e != nil {
		return e.Value
	}
	return nil
}

// Put sets the value of a key, or of an existing list element.
func (n *Node) Put(at flaw.Place, step string, v *Node) *flaw.Flaw {
	switch n.Kind {
	case List:
		i, err := strconv.Atoi(step)
		if err != nil || i < 0 || i >= len(n.Items) {
			return flaw.New("indexes start at 0", "the list has %d elements, so there is none at %s", len(n.Items), flaw.Quote(step))
		}
		n.Items[i] = v
	case Mapping:
		if e := n.Get(step); e != nil {
			e.At, e.Value = at, v
			return nil
		}
		n.Entries = append(n.Entries, &Entry{Key: step, At: at, Value: v})
	default:
		return flaw.New("set the whole value", "found %v above %s, expected a mapping or a list", n.Kind, flaw.Quote(step))
	}
	return nil
}

// MoveTo sets the place of n, and of all keys and values below n.
func (n *Node) MoveTo(at flaw.Place) {
	n.Walk(func(part *Node) {
		part.At = at
		for _, e := range part.Entries {
			e.At = at
		}
	})
}

// Walk visits n and every value below n, in the order in which they were written. n may be nil.
func (n *Node) Walk(visit func(*Node)) {
	if n == nil {
		return
	}
	visit(n)
	for _, item := range n.Items {
		item.Walk(visit)
	}
	for _, e := range n.Entries {
		e.Value.Walk(visit)
	}
}

// Remove deletes the entries with the given keys. n may be nil.
func (n *Node) Remove(keys ...string) {
	if n != nil {
		n.Entries = slices.DeleteFunc(n.Entries, func(e *Entry) bool { return slices.Contains(keys, e.Key) })
	}
}

// Clone returns a deep copy.
func (n *Node) Clone() *Node {
	c := *n
	c.Items, c.Entries = slices.Clone(n.Items), slices.Clone(n.Entries)
	for i, item := range n.Items {
		c.Items[i] = item.Clone()
	}
	for i, e := range n.Entries {
		c.Entries[i] = &Entry{Key: e.Key, At: e.At, Value: e.Value.Clone()}
	}
	return &c
}

// Join appends key to path for use in messages. It truncates a long key, and quotes one with
// control characters.
func Join(path, key string) string {
	key = flaw.Clip(key, 60)
	if strings.ContainsFunc(key, func(r rune) bool { return r < ' ' || r == 0x7f }) {
		key = fmt.Sprintf("%q", key)
	}
	if path == "" {
		return key
	}
	return path + "." + key
}
