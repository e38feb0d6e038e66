package parquettext

import (
	"cmp"
	"encoding/json"
	"math/big"
	"slices"
	"strings"
	"time"
)

// frame is the value of the key pandas. Names may be numbers or null.
type frame struct {
	// Indexes holds the names of stored columns, and ranges.
	Indexes []json.RawMessage `json:"index_columns"`
	Columns []frameColumn     `json:"columns"`
	Creator struct {
		Library string `json:"library"`
		Version string `json:"version"`
	} `json:"creator"`
}

type frameColumn struct {
	Name     any    `json:"name"`
	Field    string `json:"field_name"`
	Type     string `json:"numpy_type"`
	Metadata *struct {
		Zone string `json:"timezone"`
	} `json:"metadata"`
}

// indexRange is an index of evenly spaced numbers, which has no stored column.
type indexRange struct {
	Kind  string `json:"kind"`
	Name  string `json:"name"`
	Start int64  `json:"start"`
	Stop  int64  `json:"stop"`
	Step  int64  `json:"step"`
}

func readFrame(text string) (f frame, ok bool) {
	const mostValues = 5 * maxParts
	if strings.Count(text, ",") > mostValues || json.Unmarshal([]byte(text), &f) != nil {
		return frame{}, false
	}
	return f, true
}

// meanings returns what the frame says about its columns, by the names that they have in the file.
func (f *frame) meanings() map[string]meaning {
	ticks := map[string]time.Duration{
		"timedelta64[s]":  time.Second,
		"timedelta64[ms]": time.Millisecond,
		"timedelta64[us]": time.Microsecond,
		"timedelta64[ns]": time.Nanosecond,
	}
	meanings := map[string]meaning{}
	for _, c := range f.Columns {
		m := meaning{
			tick:         ticks[c.Type],
			isTimestamp:  strings.HasPrefix(c.Type, "datetime64["),
			isPeriod:     strings.HasPrefix(c.Type, "period["),
			isUnnamed:    c.Name == nil,
			mayBeGarbled: f.Creator.Library == "fastparquet" && strings.HasPrefix(c.Type, "datetime64[s"),
		}
		if c.Metadata != nil {
			m.zone = c.Metadata.Zone
		}
		name, _ := c.Name.(string)
		meanings[cmp.Or(c.Field, name)] = m
	}
	return meanings
}

// namedRange returns the frame's index if that is a range with a name.
func (f *frame) namedRange() (r indexRange, found bool) {
	if len(f.Indexes) != 1 || json.Unmarshal(f.Indexes[0], &r) != nil {
		return r, false
	}
	return r, r.Kind == "range" && r.Name != "" && r.Step != 0
}

// onlyIndex returns the name of the frame's index, or "" unless it has exactly one.
func (f *frame) onlyIndex() (name string) {
	if r, found := f.namedRange(); found {
		return r.Name
	}
	if len(f.Indexes) != 1 || json.Unmarshal(f.Indexes[0], &name) != nil {
		return ""
	}
	return name
}

// PutIndexFirst gives the index of a frame the place that it has in to_csv. pandas stores it last.
func (t *Table) PutIndexFirst() {
	if t.only == nil {
		return
	}
	if i := slices.IndexFunc(t.Columns, func(c Column) bool { return c.Name == t.only.index }); i > 0 {
		t.Columns = slices.Concat(t.Columns[i:i+1], t.Columns[:i], t.Columns[i+1:])
		t.only.columns = t.Columns
	}
}

// hasLength reports whether the range has that many numbers.
func (r indexRange) hasLength(n int64) bool {
	includes := func(i int64) bool {
		x := new(big.Int).Mul(big.NewInt(i), big.NewInt(r.Step))
		return big.NewInt(r.Stop).Cmp(x.Add(x, big.NewInt(r.Start))) == cmp.Compare(r.Step, 0)
	}
	return !includes(n) && (n == 0 || includes(n-1))
}
