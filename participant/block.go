package participant

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/sim"
)

// This file checks blocks: inputs that have a row for each of many entities.

func (in *Input) isBlock() bool { return in.IDs != nil || in.Columns != nil }

// listOf returns in.Values[field] if the input is a block and the value is a list, with an element
// for each row.
func (in *Input) listOf(field string) ([]any, bool) {
	list, ok := in.Values[field].([]any)
	return list, ok && in.isBlock()
}

// column is a field of a block that has a value for each row, in either numbers or list.
type column struct {
	index   int
	numbers []float64
	list    []any
}

func (in *Input) columns(info *sim.InputInfo) (columns []column, err error) {
	for i, f := range info.Fields {
		numbers, packed := in.Columns[f.Name]
		list, listed := in.listOf(f.Name)
		switch n := len(numbers) + len(list); {
		case !packed && !listed:
		case packed && in.Values[f.Name] != nil:
			return nil, fmt.Errorf("%s is specified twice: as a column and in the values", f.Name)
		case n != len(in.IDs):
			return nil, fmt.Errorf("%s has %d values for %d entities: pass one per entity, or a single value for all",
				f.Name, n, len(in.IDs))
		default:
			columns = append(columns, column{i, numbers, list})
		}
	}
	return columns, nil
}

func (c *column) value(p *sim.Program, f *sim.InputField, row int) (sim.InputValue, error) {
	if c.list != nil {
		return valueOrDefault(p, f, c.list[row])
	}
	switch x := c.numbers[row]; {
	case f.Type == sim.NumberInput:
		return sim.InputValue{Number: x}, nil
	case f.Type == sim.DurationInput || f.Type == sim.TextInput || x != math.Trunc(x):
		return valueOrDefault(p, f, x)
	case math.Abs(x) > 1<<53:
		return sim.InputValue{}, fmt.Errorf("%s: %g is too large to be represented exactly as a float: pass integers",
			f.Name, x)
	default:
		return sim.InputValue{Whole: int64(x)}, nil
	}
}

// pack checks the rows of a block, and stores them in out. On entry, out.Values holds the values
// that all rows share.
func (in *Input) pack(p *sim.Program, info *sim.InputInfo, out *sim.Input) error {
	columns, err := in.columns(info)
	if err != nil {
		return err
	}
	if in.Entity != "" || in.ID != 0 {
		return errors.New("it has both a receiver and a list of receivers: specify only one")
	}
	values := out.Values
	journal.SetRows(out, len(values), func(yield func(sim.EntityID, []sim.InputValue) bool) {
		for row, id := range in.IDs {
			for i := 0; i < len(columns) && err == nil; i++ {
				c := &columns[i]
				values[c.index], err = c.value(p, &info.Fields[c.index], row)
			}
			if err == nil {
				err = info.Check(values)
			}
			if err != nil {
				err = in.inRow(row, err)
				return
			}
			yield(id, values) // SetRows never stops early
		}
	})
	if err != nil {
		return err
	}
	return in.checkDistinct()
}

func (in *Input) inRow(row int, err error) error {
	return fmt.Errorf("row %d, entity %d: %w", row, int64(in.IDs[row]), err)
}

// checkDistinct returns an error if an entity has more than one row.
func (in *Input) checkDistinct() error {
	ids := slices.Clone(in.IDs)
	slices.Sort(ids)
	for i := 1; i < len(ids); i++ {
		if ids[i] == ids[i-1] {
			return in.inRow(slices.Index(in.IDs, ids[i]),
				errors.New("a later row has the same entity: list each entity only once"))
		}
	}
	return nil
}

// CheckReceivers is CheckReceiver for all receivers of an input or a block. resolved is from
// Resolve, and kindOf reports false for an entity that does not exist.
func (in *Input) CheckReceivers(
	p *sim.Program, resolved *sim.Input, kindOf func(sim.EntityID) (uint16, bool),
) error {
	if !in.isBlock() {
		kind, exists := kindOf(resolved.Entity)
		return in.CheckReceiver(p, kind, exists)
	}
	info, err := p.Input(in.Name)
	for row := 0; err == nil && row < len(in.IDs); row++ {
		kind, exists := kindOf(in.IDs[row])
		if err = checkKind(p, info, kind, exists); err != nil {
			err = in.refusal(in.inRow(row, err))
		}
	}
	return err
}

// rowsSize returns an upper bound on the size of a block's rows in a request.
func (in *Input) rowsSize() int {
	const word = 11 // 8 bytes in base64
	size := word * len(in.IDs)
	for name, numbers := range in.Columns {
		size += gate.SizeOf(&sim.Input{Values: []sim.InputValue{{Text: name}}}) + word*len(numbers)
	}
	for name := range in.Values {
		list, _ := in.listOf(name)
		for _, v := range list {
			text, _ := v.(string)
			size += 32 + 6*len(text)
		}
	}
	return size
}
