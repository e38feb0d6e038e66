package server

import (
	"context"
	"log/slog"
	"slices"
	"sync"

	"github.com/simnode/simnode/api"
)

// keptLines is the number of recent log lines that a node keeps for the API.
const keptLines = 10_000

// logBuffer holds the most recent log lines. Lines are numbered from 1.
type logBuffer struct {
	mu    sync.Mutex
	lines []api.LogLine // a ring buffer once it is full
	last  uint64
	// updated is closed and replaced when a line is added.
	updated chan struct{}
}

func newLogBuffer() *logBuffer { return &logBuffer{updated: make(chan struct{})} }

func (b *logBuffer) add(l api.LogLine) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.lines) < keptLines {
		b.lines = append(b.lines, l)
	} else {
		b.lines[b.last%keptLines] = l
	}
	b.last++
	close(b.updated)
	b.updated = make(chan struct{})
}

// after returns up to most lines that follow line number n, the number of the last line returned,
// and a channel that is closed when a line is added. It skips lines that are no longer kept.
func (b *logBuffer) after(n uint64, most int) (lines []api.LogLine, last uint64, updated <-chan struct{}) {
	b.mu.Lock()
	defer b.mu.Unlock()
	n = max(min(n, b.last), b.last-uint64(len(b.lines)))
	for ; n < b.last && len(lines) < most; n++ {
		lines = append(lines, b.lines[n%keptLines])
	}
	return lines, n, b.updated
}

// before returns the line number n for which b.after(n, most) returns the newest lines, up to most
// of them.
func (b *logBuffer) before(most int) uint64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.last - uint64(min(len(b.lines), max(most, 0)))
}

// bufferHandler writes log records into a logBuffer and to another handler.
type bufferHandler struct {
	logLines *logBuffer
	level    slog.Level
	also     slog.Handler // may be nil
	// fields holds the attributes from WithAttrs.
	fields []api.LogField
	// prefix holds the group names from WithGroup, each followed by a dot.
	prefix string
}

// Enabled implements slog.Handler.
func (h *bufferHandler) Enabled(_ context.Context, l slog.Level) bool { return l >= h.level }

// Handle implements slog.Handler.
func (h *bufferHandler) Handle(ctx context.Context, r slog.Record) error {
	line := api.LogLine{Time: r.Time, Level: r.Level.String(), Text: r.Message, Fields: slices.Clone(h.fields)}
	r.Attrs(func(a slog.Attr) bool {
		line.Fields = appendField(line.Fields, h.prefix, a)
		return true
	})
	h.logLines.add(line)
	if h.also == nil || !h.also.Enabled(ctx, r.Level) {
		return nil
	}
	return h.also.Handle(ctx, r)
}

func appendField(fields []api.LogField, prefix string, a slog.Attr) []api.LogField {
	v := a.Value.Resolve()
	if v.Kind() != slog.KindGroup {
		return append(fields, api.LogField{Key: prefix + a.Key, Value: v.String()})
	}
	for _, sub := range v.Group() {
		fields = appendField(fields, prefix+a.Key+".", sub)
	}
	return fields
}

// WithAttrs implements slog.Handler.
func (h *bufferHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	next := *h
	next.fields = slices.Clone(h.fields)
	for _, a := range attrs {
		next.fields = appendField(next.fields, h.prefix, a)
	}
	if h.also != nil {
		next.also = h.also.WithAttrs(attrs)
	}
	return &next
}

// WithGroup implements slog.Handler.
func (h *bufferHandler) WithGroup(name string) slog.Handler {
	next := *h
	next.prefix += name + "."
	if h.also != nil {
		next.also = h.also.WithGroup(name)
	}
	return &next
}
