package scenario

import (
	"maps"
	"reflect"
	"slices"

	"github.com/simnode/simnode/internal/formats/csvtext"
)

// A table is read in blocks of rows. With several workers, each block is first read by a draft: a
// copy of the reader that knows nothing of the blocks above. The reader then adopts the drafts in
// order. If a block has a problem, or its meaning depends on the rows above, the reader reads that
// block itself. So rows, problems and warnings are the same for any number of workers.

const (
	// blockBytes is the usual size of a block's text.
	blockBytes = 8 << 10
	// draftsPerWorker bounds the drafts that are in memory at once.
	draftsPerWorker = 32
	// leadingRows is the number of data rows to which special rules apply. No draft reads them.
	leadingRows = 2
)

// block is a run of whole rows.
type block struct {
	start csvtext.Scanner
	// end is the offset after the last row.
	end int64
}

// blocksFrom divides the rest of a scanner's text into blocks.
func (t *tableReader) blocksFrom(s csvtext.Scanner) (blocks []block) {
	for s.Fill() {
		start := s
		s.Skip(t.blockBytes)
		blocks = append(blocks, block{start, s.Offset()})
	}
	return blocks
}

// readBlocks consumes the rows below the header, and returns them as a slice.
func (t *tableReader) readBlocks() reflect.Value {
	all := t.noRows()
	for t.count < leadingRows && t.scanner.Fill() {
		t.appendParts(all, []reflect.Value{t.readUntil(t.scanner.Offset() + 1)})
	}
	if t.body.split != nil { // Finding the blocks would scan the text again.
		t.appendParts(all, []reflect.Value{t.readUntil(int64(len(t.scanner.Text)))})
	}
	rounds := slices.Collect(slices.Chunk(t.blocksFrom(t.scanner), draftsPerWorker*t.team.Size()))
	for i, blocks := range rounds {
		before := all.Len()
		t.appendParts(all, t.readRound(blocks))
		if i == 0 && len(rounds) > 1 {
			// Growing in steps would copy a large table many times, and hold it twice. Later rows
			// may be shorter than the first, but no row is shorter than a line.
			lines := t.scanner.LinesUntil(int64(len(t.scanner.Text))) + 1
			all.Grow(min(lines, 2*(all.Len()-before)*len(rounds)))
		}
	}
	return all.Slice3(0, all.Len(), all.Len())
}

// readRound consumes some blocks, and returns the rows of each.
func (t *tableReader) readRound(blocks []block) []reflect.Value {
	drafts := make([]*tableReader, len(blocks))
	rows := make([]reflect.Value, len(blocks))
	if t.team.Size() > 1 && len(blocks) > 1 && t.log.count == 0 {
		t.surveyBlocks()
		t.team.Each(len(blocks), func(i int) {
			drafts[i] = t.newDraft(blocks[i])
			rows[i] = drafts[i].readUntil(blocks[i].end)
		})
	}
	for i, draft := range drafts {
		if draft != nil && t.canAdopt(draft) {
			t.adopt(draft)
		} else {
			rows[i] = t.readUntil(blocks[i].end)
		}
	}
	return rows
}

// readUntil consumes the rows up to an offset, and returns those without problems as a slice.
func (t *tableReader) readUntil(end int64) reflect.Value {
	rows := reflect.New(t.field.typ).Elem()
	rows.Grow(min(t.scanner.LinesUntil(end), t.blockBytes))
	t.readRows(t.field.typ.Elem(), end, func(row reflect.Value) { appendRow(rows, row) })
	return rows
}

// appendRow appends to an addressable slice. Unlike reflect.Append, it allocates only to grow.
func appendRow(rows, row reflect.Value) {
	n := rows.Len()
	rows.Grow(1)
	rows.SetLen(n + 1)
	rows.Index(n).Set(row)
}

// noRows returns an addressable slice of rows that is empty, but not nil.
func (t *tableReader) noRows() reflect.Value {
	rows := reflect.New(t.field.typ).Elem()
	rows.Set(reflect.MakeSlice(t.field.typ, 0, 0))
	return rows
}

// appendParts appends slices of rows to an addressable slice.
func (t *tableReader) appendParts(rows reflect.Value, parts []reflect.Value) {
	starts := make([]int, len(parts))
	count := rows.Len()
	for i, part := range parts {
		starts[i] = count
		count += part.Len()
	}
	rows.Grow(count - rows.Len())
	rows.SetLen(count)
	const partsPerTask = 4
	t.team.Ranges(len(parts), partsPerTask, func(from, to int) {
		for i := from; i < to; i++ {
			reflect.Copy(rows.Slice(starts[i], count), parts[i])
		}
	})
}

// surveyBlocks is surveyMarks in parallel. Each draft would otherwise survey the whole table.
func (t *tableReader) surveyBlocks() {
	if t.cells.surveyed {
		return
	}
	blocks := t.blocksFrom(t.body.start)
	found := make([]columnMarks, len(blocks))
	t.team.Each(len(blocks), func(i int) {
		b := blocks[i]
		found[i] = t.cells.marksIn(func(yield func([]cell) bool) { t.body.scanRows(&b.start, b.end, yield) })
	})
	for _, marks := range found {
		t.cells.addMarks(marks)
	}
	t.cells.surveyed = true
}

// newDraft returns a reader of one block. A draft changes nothing that it shares with t.
func (t *tableReader) newDraft(b block) *tableReader {
	draft := *t
	draft.isDraft = true
	draft.scanner = b.start
	draft.rowFindings = rowFindings{count: leadingRows}
	draft.log = t.log.aside()
	draft.log.count = maxTableProblems // Further problems are only counted.
	draft.header = t.header.withoutFindings()
	draft.body = t.body.under(draft.header)
	draft.cells = t.cells.copyFor(draft.body)
	draft.totals = newTotalRows(draft.body, draft.cells, draft.log)
	return &draft
}

// canAdopt reports whether t would read its next block just as the draft has.
func (t *tableReader) canAdopt(draft *tableReader) bool {
	if draft.log.count > maxTableProblems || draft.totals.usedSums {
		return false
	}
	if !t.spellings.agrees(draft.cells.spellings) {
		return false
	}
	for i, c := range t.header.columns {
		for key := range draft.header.columns[i].seen {
			if _, duplicate := c.seen[key]; duplicate {
				return false
			}
		}
	}
	return true
}

// adopt leaves t as if it had read the draft's block.
func (t *tableReader) adopt(draft *tableReader) {
	t.scanner = draft.scanner
	maps.Copy(t.spellings, draft.cells.spellings)
	for i, c := range t.header.columns {
		c.adopt(&draft.header.columns[i].cellFindings, t.lines.count)
	}
	for _, row := range draft.onGround {
		t.onGround = append(t.onGround, t.lines.count+row)
	}
	t.count += draft.count - leadingRows
	t.lines.extend(draft.lines)
	t.gaps.extend(draft.gaps)
	t.oddRows.extend(draft.oddRows)
	for i, has := range draft.header.hasValues {
		t.header.hasValues[i] = t.header.hasValues[i] || has
	}
}

// adopt adds the findings in a block that starts with the given row of the table.
func (c *cellFindings) adopt(draft *cellFindings, firstRow int) {
	c.bare.extend(draft.bare)
	c.assumed.extend(draft.assumed)
	c.thousands.extend(draft.thousands)
	c.percents.extend(draft.percents)
	c.nonPercents.extend(draft.nonPercents)
	c.odd.extend(draft.odd)
	c.unknown.extend(draft.unknown)
	c.zeros.extend(draft.zeros)
	c.notAvailable.extend(draft.notAvailable)
	for _, row := range draft.missing {
		c.missing = append(c.missing, firstRow+row)
	}
	for key, line := range draft.seen {
		c.noteKey(key, line)
	}
	for _, x := range draft.addends {
		c.addToSums(x)
	}
}
