package server

import (
	"fmt"
	"log/slog"
	"testing"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/api"
)

// The log buffer returns every line that it still keeps, once and in order.
func TestLogBuffer(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		b := newLogBuffer()
		n := rapid.IntRange(0, 3*keptLines/2).Draw(t, "lines")
		for i := range n {
			b.add(api.LogLine{Text: fmt.Sprint(i)})
		}
		last := rapid.IntRange(0, keptLines).Draw(t, "last")
		at := b.before(last)
		first := n - min(last, n)
		for i := first; i < n; {
			lines, next, _ := b.after(at, rapid.IntRange(1, 5000).Draw(t, "most"))
			if len(lines) == 0 || next <= at {
				t.Fatalf("nothing after %d of %d", at, n)
			}
			for _, l := range lines {
				if l.Text != fmt.Sprint(i) {
					t.Fatalf("line %s, not %d", l.Text, i)
				}
				i++
			}
			at = next
		}
		if lines, _, _ := b.after(at, 10); len(lines) > 0 {
			t.Fatalf("%d lines too many", len(lines))
		}
		if lines, _, _ := b.after(0, 1); n > keptLines && lines[0].Text != fmt.Sprint(n-keptLines) {
			t.Fatalf("the oldest line is %s", lines[0].Text)
		}
	})
}

func TestLogFieldsOfGroups(t *testing.T) {
	b := newLogBuffer()
	log := slog.New(&bufferHandler{logLines: b}).With("a", 1).WithGroup("g").With("b", 2)
	log.Info("hello", "c", 3, slog.Group("h", "d", 4))
	lines, _, _ := b.after(0, 1)
	if got := fmt.Sprint(lines[0].Fields); got != "[{a 1} {g.b 2} {g.c 3} {g.h.d 4}]" {
		t.Error(got)
	}
}
