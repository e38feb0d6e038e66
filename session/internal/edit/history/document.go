package history

import (
	"encoding/binary"
	"hash/fnv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/simnode/simnode/textfile"
)

// document is a text in the two forms in which texts are compared.
type document struct {
	// tree is nil if the text is blank, or is not YAML.
	tree *value
	// lines has each line once, without those that only open a section, which two writers often
	// add alike.
	lines []*value
}

// value is a scalar, a mapping or a list. A value that is absent is nil.
type value struct {
	text    string
	members map[string]*value
	items   []*value
	// sum is equal for values that mean the same.
	sum uint64
}

func parse(text string) *document {
	d := new(document)
	seen := map[string]bool{}
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if line != "" && !strings.HasSuffix(line, ":") && !seen[line] {
			d.lines = append(d.lines, scalar(line))
		}
		seen[line] = true
	}
	var root yaml.Node
	data, err := textfile.DecodeYAML([]byte(text))
	if err == nil && yaml.Unmarshal(data, &root) == nil && len(root.Content) == 1 {
		d.tree = valueOf(root.Content[0])
	}
	return d
}

func scalar(text string) *value {
	h := fnv.New64a()
	h.Write([]byte(text))
	return &value{text: text, sum: h.Sum64()}
}

// valueOf takes an alias for its name, since an edit changes what is written.
func valueOf(n *yaml.Node) *value {
	v := scalar(n.Value)
	switch n.Kind {
	case yaml.MappingNode:
		v.members = map[string]*value{}
		for i := 0; i+1 < len(n.Content); i += 2 {
			key := n.Content[i].Value
			v.members[key] = valueOf(n.Content[i+1])
			v.sum += joined(scalar(key).sum, v.members[key].sum) // in any order
		}
	case yaml.SequenceNode:
		for _, item := range n.Content {
			next := valueOf(item)
			v.items = append(v.items, next)
			v.sum = joined(v.sum, next.sum)
		}
	}
	return v
}

func joined(a, b uint64) uint64 {
	h := fnv.New64a()
	h.Write(binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, a), b))
	return h.Sum64()
}

func same(a, b *value) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.sum == b.sum
}

// orEmpty lets an absent value stand for a collection without content.
func (v *value) orEmpty() *value {
	if v == nil {
		return new(value)
	}
	return v
}

func (v *value) isScalar() bool { return len(v.members)+len(v.items) == 0 }

// canHold reports whether v and other are both mappings or both lists. An empty value can be either.
func (v *value) canHold(other *value) bool {
	hasMembers := len(v.members)+len(other.members) > 0
	hasItems := len(v.items)+len(other.items) > 0
	return v.text+other.text == "" && hasMembers != hasItems
}

// alike reports whether b is likely to be the item a after a change: it has the same name, or
// differs in one place only.
func alike(a, b *value) bool {
	if a.isScalar() || b.isScalar() {
		return alikeTexts(a.text, b.text)
	}
	if name := a.members["name"]; name != nil && same(name, b.members["name"]) {
		return true
	}
	differences := 0
	for key := range keysOf(a, b) {
		if !same(a.members[key], b.members[key]) {
			differences++
		}
	}
	for i := range max(len(a.items), len(b.items)) {
		if i >= min(len(a.items), len(b.items)) || !same(a.items[i], b.items[i]) {
			differences++
		}
	}
	return differences <= 1
}

// alikeTexts reports whether two lines begin alike, and differ only within the value of one key.
func alikeTexts(a, b string) bool {
	shorter := min(len(a), len(b))
	head := 0
	for head < shorter && a[head] == b[head] {
		head++
	}
	tail := 0
	for head+tail < shorter && a[len(a)-1-tail] == b[len(b)-1-tail] {
		tail++
	}
	hasFirstKey := head > max(strings.Index(a, ":"), 0)
	return hasFirstKey && !strings.Contains(a[head:len(a)-tail]+b[head:len(b)-tail], ":")
}

func keysOf(a, b *value) map[string]bool {
	keys := map[string]bool{}
	for _, v := range []*value{a, b} {
		for key := range v.members {
			keys[key] = true
		}
	}
	return keys
}
