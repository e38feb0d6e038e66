package sweeps

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/json"
	"io"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sweep"
)

// commitEvery is the interval between batches of rows, and so about how much finished work is lost
// with a leader.
const commitEvery = 500 * time.Millisecond

// loggedLedger is a ledger whose new rows also go to the Raft log, in batches of gzipped JSON
// lines.
type loggedLedger struct {
	sweep.Ledger

	mu      sync.Mutex
	pending []sweep.Row
	// spent holds the checkpoints of runs whose rows have been appended.
	spent   []placed
	stopped bool
}

// Append implements sweep.Ledger.
func (l *loggedLedger) Append(r sweep.Row) error {
	l.mu.Lock()
	if !l.stopped {
		l.pending = append(l.pending, r)
	}
	l.mu.Unlock()
	return l.Ledger.Append(r)
}

// spend takes the checkpoints of a run whose row has been appended.
func (l *loggedLedger) spend(checkpoints []placed) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.spent = append(l.spent, checkpoints...)
}

// take returns and clears the pending rows, and the checkpoints that may go once those are stored.
// If stop is true, no more rows are collected.
func (l *loggedLedger) take(stop bool) (rows []sweep.Row, spent []placed) {
	l.mu.Lock()
	defer l.mu.Unlock()
	rows = l.pending
	l.pending = nil
	spent = l.spent
	l.spent = nil
	l.stopped = stop
	return rows, spent
}

// replicate commits batches until one is refused or ctx is done. In the second case it commits the
// pending rows first. It passes the checkpoints of committed rows to discard.
func (l *loggedLedger) replicate(ctx context.Context, commit func(batch []byte) error, discard func([]placed)) (err error) {
	defer l.take(true)
	for more := true; more && err == nil; {
		more = wait.Sleep(ctx, commitEvery) == nil
		rows, spent := l.take(false)
		for len(rows) > 0 && err == nil {
			var batch bytes.Buffer
			zip := gzip.NewWriter(&batch)
			for lines := json.NewEncoder(zip); len(rows) > 0 && batch.Len() < control.MaxPiece && err == nil; rows = rows[1:] {
				err = lines.Encode(rows[0])
			}
			if err = cmp.Or(err, zip.Close()); err == nil {
				err = commit(batch.Bytes())
			}
		}
		if err == nil {
			discard(spent)
		}
	}
	return err
}

// replayRows calls each for the rows of committed batches.
func replayRows(ctx context.Context, batches [][]byte, each func(sweep.Row) error) error {
	var zip gzip.Reader
	for _, batch := range batches {
		if err := cmp.Or(ctx.Err(), zip.Reset(bytes.NewReader(batch))); err != nil {
			return err
		}
		if err := readRows(&zip, each); err != nil {
			return err
		}
	}
	return nil
}

// readRows calls each for every row in a JSON stream.
func readRows(from io.Reader, each func(sweep.Row) error) (err error) {
	for rows := json.NewDecoder(from); err == nil; {
		var r sweep.Row
		if err = rows.Decode(&r); err == io.EOF {
			return nil
		} else if err == nil {
			err = each(r)
		}
	}
	return err
}
