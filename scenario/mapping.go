package scenario

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/formats/filetype"
	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// This file reads the section mappings, which translates the headings and values of tables.

const (
	mappingsKey = "mappings"
	headingsKey = "headings"
	valuesKey   = "values"
	ignoreKey   = "ignore"
	datesKey    = "dates"
	// joinKey is for a file of roads that are lines.
	joinKey = "join_within"
	// These are for a table of the links of roads.
	oneWayKey       = "one_way"
	checkLengthsKey = "check_lengths"
)

func mappingKeys() []string {
	return []string{headingsKey, valuesKey, ignoreKey, datesKey, hiddenKey, totalsKey, speedsKey, joinKey,
		oneWayKey, checkLengthsKey}
}

// mappings holds the entries of the section.
type mappings []*mappingEntry

// mappingEntry is the mapping of one table. Its key is the table's name, or the key of the scenario
// that names the table.
type mappingEntry struct {
	*entry
	// used is set once a table has been read with it, or if a sweep lists its table.
	used atomic.Bool
}

// tableMapping is what a tableReader gets from the section.
type tableMapping struct {
	// key is that of the table's entry or, if there is none, the one to propose.
	key string
	// written is the value of the entry, or nil.
	written *node
	// byName is set if key is the table's name.
	byName bool
	// others holds the whole section if the table has no entry.
	others mappings
}

func (m tableMapping) entries(key string) []*entry {
	if n := m.written.Present(key); n != nil {
		return n.Entries
	}
	return nil
}

func (m tableMapping) ignored() []*node {
	n := m.written.Present(ignoreKey)
	switch {
	case n == nil:
		return nil
	case n.Kind == yamltree.Scalar:
		return []*node{n}
	}
	return n.Items
}

// text returns all that the mapping does to a table. It is empty if the table has none.
func (m tableMapping) text() string {
	if m.written == nil {
		return ""
	}
	return m.key + ": " + m.written.Flow()
}

// path returns the path of a key of the entry, for messages.
func (m tableMapping) path(key string) string { return join(join(mappingsKey, m.key), key) }

// copyOfEntry returns the table's entry, or an empty one, for a message to add to.
func (m tableMapping) copyOfEntry() *node {
	if m.written == nil {
		return &node{Kind: yamltree.Mapping}
	}
	return m.written.Clone()
}

// pasteable ends a help with the table's whole entry on one line, and says where it belongs.
func (m tableMapping) pasteable(entry *node) string {
	return fmt.Sprintf("into the scenario's section %q: %s: %s", mappingsKey, yamltree.Quote(m.key), entry.Flow())
}

func cleanName(name string) string { return path.Clean(filepath.ToSlash(name)) }

func (all mappings) named(name string) *mappingEntry {
	for _, e := range all {
		if cleanName(e.Key) == cleanName(name) {
			return e
		}
	}
	return nil
}

// isTableKey reports whether a path of the scenario can be the key of a mapping.
func isTableKey(path string) bool {
	return path == inputsKey || strings.HasPrefix(path, "params.") || strings.HasPrefix(path, "sweep.")
}

// find returns the mapping of the table called name, which the scenario names at path. An entry for
// the name comes before one for the path.
func (all mappings) find(path, name string) tableMapping {
	path = strings.TrimPrefix(path, "sweep.vary.")
	if e := all.named(name); e != nil {
		return tableMapping{key: e.Key, written: e.Value, byName: true}
	}
	if !isTableKey(path) {
		return tableMapping{key: name, byName: true, others: all}
	}
	if e := all.named(path); e != nil {
		return tableMapping{key: e.Key, written: e.Value}
	}
	return tableMapping{key: path, others: all}
}

// use is find for a table that is about to be read.
func (all mappings) use(path, name string) tableMapping {
	all.markUsed(strings.TrimPrefix(path, "sweep.vary."))
	all.markUsed(name)
	return all.find(path, name)
}

func (all mappings) markUsed(key string) {
	if e := all.named(key); e != nil {
		e.used.Store(true)
	}
}

// mappingsNode returns the section, or nil. A model's own section of that name comes first.
func (l *loader) mappingsNode() *node {
	if l.modelOwns(mappingsKey) {
		return nil
	}
	return l.root.Present(mappingsKey)
}

// readMappings checks the form of the section. Its names are checked when a table is read.
func (l *loader) readMappings() {
	if l.mappingsNode() == nil {
		return
	}
	for _, e := range l.section(mappingsKey).Entries {
		path := join(mappingsKey, e.Key)
		switch {
		case e.Value.Kind == yamltree.Null:
		case slices.Contains(mappingKeys(), e.Key):
			l.add(e.At, path, faultf("put it below the table's name, or below params.NAME",
				"expected a table here"))
		case l.mappings.named(e.Key) != nil:
			l.add(e.At, path, faultf("keep one", "this table already has a mapping"))
		case l.checkMapping(path, e.Value):
			l.mappings = append(l.mappings, &mappingEntry{entry: e})
		}
	}
}

// checkMapping reports whether the value of an entry is well formed.
func (b *binder) checkMapping(path string, n *node) bool {
	before := b.count
	const example = "{headings: {From bus: from}, values: {device: {CB: breaker}}}"
	b.entriesOf(path, n, example)
	b.knownKeys(n, path, mappingKeys())
	at := join(path, headingsKey)
	for _, e := range b.entriesOf(at, n.Present(headingsKey), "{From bus: from}") {
		if e.Value.Kind != yamltree.Scalar || e.Value.Text == "" {
			b.add(e.At, at, faultf("to leave a column out, list it under ignore; "+flowQuotesHelp,
				"expected the name of a column for %s", quote(e.Key)))
		}
	}
	at = join(path, valuesKey)
	for _, column := range b.entriesOf(at, n.Present(valuesKey), "{device: {CB: breaker}}") {
		at := join(at, column.Key)
		for _, e := range b.entriesOf(at, column.Value, "device: {CB: breaker}") {
			if e.Value.Kind != yamltree.Scalar {
				b.add(e.At, at, faultf(`write "" for an empty cell; `+flowQuotesHelp,
					"expected a single value for %s, not %v", quote(e.Key), e.Value.Kind))
			}
		}
	}
	ignored := n.Present(ignoreKey)
	notText := func(item *node) bool { return item.Kind != yamltree.Scalar }
	if ignored != nil && (ignored.Kind == yamltree.Mapping || slices.ContainsFunc(ignored.Items, notText)) {
		b.add(ignored.At, join(path, ignoreKey),
			faultf("write, for example, [Owner, Remarks]", "expected a list of headings"))
	}
	if order := n.Present(datesKey); order != nil && !slices.Contains(dateOrders(), order.Text) {
		b.add(order.At, join(path, datesKey),
			faultf(choiceHelp(order.Text, "orders", dateOrders()), "unknown order of dates %s", order.Flow()))
	}
	name := strings.TrimPrefix(path, mappingsKey+".")
	if gap := n.Present(joinKey); gap != nil && (isTableKey(name) || filetype.Table.Matches(name)) {
		b.add(gap.At, join(path, joinKey), faultf("remove it", "this is for a file of lines, not for a table"))
	}
	for _, key := range []string{oneWayKey, checkLengthsKey} {
		if given := n.Present(key); given != nil && given.Text != "true" && given.Text != "false" {
			b.add(given.At, join(path, key), faultf("allowed: true, false", "unknown choice %s", given.Flow()))
		}
	}
	b.checkRowChoices(path, n)
	return b.count == before
}

const flowQuotesHelp = "between { and }, put quotes around a text with a comma or square brackets"

// entriesOf returns the entries of n, which may be nil, and reports any other value.
func (b *binder) entriesOf(path string, n *node, example string) []*entry {
	if n == nil {
		return nil
	}
	if n.Kind != yamltree.Mapping {
		b.add(n.At, path, faultf("write, for example, "+example, "expected keys, not %v", n.Kind))
	}
	return n.Entries
}

// reviewMappings marks the entries whose tables are read later, or only by a sweep. It warns if a
// varied key gets a table without a mapping in place of one that has a mapping.
func (l *loader) reviewMappings() {
	if l.mappings == nil {
		return
	}
	if name := l.inputsName(); name != "" {
		l.mappings.use(inputsKey, name)
	}
	for _, key := range []string{pointTableKey, "sweep.fit.observed"} {
		if n := l.nodeAt(key); n != nil {
			l.mappings.use(key, n.Text)
		}
	}
	for _, f := range l.factors {
		if f.readsFile() {
			l.reviewVariedTables(f)
		}
	}
}

// nodeAt returns the value at a path, or nil.
func (t *tree) nodeAt(path string) *node {
	n := t.root
	for _, step := range splitPath(path) {
		n = n.Present(step)
	}
	return n
}

func (l *loader) reviewVariedTables(f *factor) {
	var tables []*node
	for _, v := range f.list {
		tables = append(tables, v.node)
	}
	if n := l.nodeAt(f.Path); n != nil {
		tables = append(tables, n)
	}
	mapped := ""
	for _, n := range tables {
		if l.mappings.use(f.Path, n.Text).written != nil {
			mapped = n.Text
		}
	}
	for _, n := range tables {
		if mapped != "" && n.Text != "" && l.mappings.find(f.Path, n.Text).written == nil {
			help := fmt.Sprintf("to map both alike, rename the entry to %s; otherwise add %s: {}",
				f.Path, yamltree.Quote(n.Text))
			l.warn(warning.UnknownName, n.At, f.Path,
				faultf(help, "%s has no mapping, unlike %s", quote(n.Text), quote(mapped)))
		}
	}
}

// unusedMappings returns a warning for each entry that has met no table.
func (b *binder) unusedMappings() (warnings []placedWarning) {
	for _, e := range b.mappings {
		if e.used.Load() {
			continue
		}
		help := "rename it after its table, or after params.NAME, which also holds when --set " +
			"or a sweep replaces the table"
		if near := Nearest(e.Key, b.tableKeys()); near != "" && near != e.Key {
			help = fmt.Sprintf("did you mean %q? otherwise %s", near, help)
		}
		warnings = append(warnings, newWarning(warning.UnknownName, e.At, join(mappingsKey, e.Key),
			faultf(help, "not used, because no table with named columns is read under this name")))
	}
	return warnings
}

// tableKeys returns what the key of a mapping may have been meant to be.
func (b *binder) tableKeys() (keys []string) {
	for _, f := range b.fields {
		if f.kind == tableField || f.kind == fileField {
			keys = append(keys, join("params", f.name))
		}
	}
	b.root.Walk(func(n *node) {
		if name, _, _ := strings.Cut(n.Text, "#"); hasTableExtension(name) {
			keys = append(keys, n.Text)
		}
	})
	return keys
}

// hashMappings hashes the section, for tables that are hashed as files and not by their values.
func (l *loader) hashMappings(h *hasher) {
	if n := l.mappingsNode(); n != nil && len(n.Entries) > 0 {
		h.text(mappingsKey)
		h.node(n)
	}
}

// withoutInputsMapping returns the overrides that remove the mapping of the table of inputs.
func (a *AsRun) withoutInputsMapping() []string {
	l, err := a.overridden()
	if err != nil || l.mappingsNode() == nil {
		return nil
	}
	name, uses := cleanName(l.inputsName()), 0
	l.root.Walk(func(n *node) {
		if cleanName(n.Text) == name {
			uses++
		}
	})
	section := l.mappingsNode()
	before := len(section.Entries)
	section.Entries = slices.DeleteFunc(section.Entries, func(e *entry) bool {
		return e.Key == inputsKey || (uses == 1 && cleanName(e.Key) == name)
	})
	if len(section.Entries) == before {
		return nil
	}
	return []string{mappingsKey + "=" + section.Flow()}
}

// mappingSteps splits the path of an override below mappings. A table's name, a heading and a value
// may contain points, and are one key each.
func mappingSteps(path string) []string {
	for _, key := range mappingKeys() {
		if table, ok := strings.CutSuffix(path, "."+key); ok {
			return []string{mappingsKey, table, key}
		}
	}
	if table, heading, ok := strings.Cut(path, "."+headingsKey+"."); ok {
		return []string{mappingsKey, table, headingsKey, heading}
	}
	if table, rest, ok := strings.Cut(path, "."+valuesKey+"."); ok {
		return append([]string{mappingsKey, table, valuesKey}, strings.SplitN(rest, ".", 2)...)
	}
	return []string{mappingsKey, path}
}

func mappingsSchema() object {
	each := func(value object, doc string) object {
		return withDoc(object{"type": []string{"object", "null"}, "additionalProperties": value}, doc)
	}
	text := object{"type": scalarTypes()}
	table := object{
		"type":                 []string{"object", "null"},
		"additionalProperties": false,
		"properties": object{
			headingsKey: each(text, "For each of the table's headings, the column that it means, "+
				"with a unit if the heading has none."),
			hiddenKey: object{"enum": []string{readHidden, skipHidden},
				"description": "What happens to the hidden and filtered rows of a sheet."},
			totalsKey: object{"enum": []string{noTotals},
				"description": "Says that rows which look like totals are data."},
			oneWayKey: object{"type": "boolean",
				"description": "For a table of links, whether the rows that state no direction are one-way."},
			checkLengthsKey: object{"type": "boolean",
				"description": "For a table of links, false if its lengths are right, whatever its nodes suggest."},
			joinKey: object{"type": scalarTypes(),
				"description": "For roads that are lines, the widest gap to close at the end of a line."},
			speedsKey: object{"enum": []string{uncheckedSpeeds},
				"description": "Says that the speeds of recorded tracks have their declared unit, whatever the positions show."},
			valuesKey: each(each(text, ""), "For each column, what the table's values mean."),
			ignoreKey: object{"type": append(scalarTypes(), "array", "null"), "items": text,
				"description": "The headings of columns that are not to be read."},
			datesKey: object{"enum": dateOrders(),
				"description": "The order of the day and the month in dates that end with the year."},
		},
	}
	return each(table, "How to read tables that have their own headings and values, "+
		"by the table's name or by params.NAME.")
}
