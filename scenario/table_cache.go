package scenario

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"sync"

	"github.com/simnode/simnode/internal/base/stored"
)

// TableCache lets the scenarios of one process share the parsed tables of their parameters. It
// recognises a file by its content. The zero value is empty, and it is safe for concurrent use.
// All its scenarios must be loaded with the same models.
type TableCache struct {
	mu sync.Mutex
	// tables holds up to maxParsed tables, the most recently used one last.
	tables []cachedTable
	// compiled holds up to maxCompiled scenarios of LoadAsRun, in the same order.
	compiled []*keptSetup
}

type cachedTable struct {
	key   tableKey
	table *paramTable
}

// tableKey covers everything that affects the result of a tableRequest, except the file's name.
type tableKey struct {
	typ  reflect.Type
	rest string
}

func (r *tableRequest) key() tableKey {
	hash := r.sha256
	if hash == "" {
		hash = stored.Hash(r.data)
	}
	text := fmt.Sprintln(hash, r.field.name, r.field.step, r.spellings == nil, r.calendar.key())
	text += fmt.Sprintln(r.mapping.text(), sheetOf(r.shown), r.isSpared)
	for _, column := range r.field.columns { // A stored run keeps its own defaults.
		text += fmt.Sprintf("%q %t %t\n", column.defaultText, column.hasDefault, column.optional)
	}
	return tableKey{r.field.typ, text}
}

// parse returns the result of a request, which must not be changed. c may be nil.
func (c *TableCache) parse(r *tableRequest) *paramTable {
	if c == nil {
		return r.parse()
	}
	key := r.key()
	c.mu.Lock()
	defer c.mu.Unlock()
	var table *paramTable
	if i := slices.IndexFunc(c.tables, func(t cachedTable) bool { return t.key == key }); i >= 0 {
		table = c.tables[i].table
		c.tables = slices.Delete(c.tables, i, i+1)
	} else {
		table = r.alone().parse()
	}
	if table.problems.count == 0 {
		c.tables = append(c.tables, cachedTable{key, table})
		c.tables = slices.Delete(c.tables, 0, max(len(c.tables)-maxParsed, 0))
	}
	if !r.spellings.agrees(table.spellings) {
		return r.parse()
	}
	return table
}

// alone returns the request without the spellings of other tables.
func (r *tableRequest) alone() *tableRequest {
	alone := *r
	if r.spellings != nil {
		alone.spellings = spellings{}
	}
	return &alone
}

// withCache returns options that have a cache.
func (o Options) withCache() Options {
	o.Cache = cmp.Or(o.Cache, new(TableCache))
	return o
}
