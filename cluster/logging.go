package cluster

import (
	"context"
	"log"
	"log/slog"
	"strings"

	"github.com/hashicorp/go-hclog"
)

// logWriter is an io.Writer that forwards the log lines of memberlist and Raft, such as "[WARN]
// raft: text", to a slog.Logger.
type logWriter struct {
	log  *slog.Logger
	name string
	// throttle suppresses repetition: lines that differ only in their origin, error or time are
	// logged above debug level at most once a minute, and otherwise at debug level.
	throttle *logThrottle
	// expected, if not nil, reports whether a line is harmless and so belongs at debug level.
	expected func(text string) bool
}

var levels = []struct {
	tag   string
	level slog.Level
}{
	{"[TRACE]", slog.LevelDebug - 4}, {"[DEBUG]", slog.LevelDebug}, {"[INFO]", slog.LevelDebug},
	{"[WARN]", slog.LevelInfo}, {"[ERR]", slog.LevelWarn}, {"[ERROR]", slog.LevelWarn},
}

// Write logs one line of a library, with errors lowered to warnings, warnings to info, and info to
// debug: this package itself logs what matters to an operator. Harmless and repeated lines are
// logged at debug level.
func (l logWriter) Write(b []byte) (int, error) {
	text := strings.TrimSpace(string(b))
	level := slog.LevelDebug
	for _, v := range levels {
		if rest, ok := strings.CutPrefix(text, v.tag); ok {
			level, text = v.level, strings.TrimSpace(rest)
			break
		}
	}
	text = strings.TrimPrefix(text, l.name+": ")
	if l.usual(text) || (l.expected != nil && l.expected(text)) {
		level = min(level, slog.LevelDebug)
	}
	if level >= slog.LevelInfo && l.throttle.recentlyLogged(stablePart(text)) {
		level = slog.LevelDebug
	}
	l.log.Log(context.Background(), level, text, "from", l.name)
	return len(b), nil
}

// usual reports whether a line only says that a node is waiting or catching up.
func (l logWriter) usual(text string) bool {
	if strings.HasPrefix(text, "failed to get log:") && strings.Contains(text, "log not found") {
		return true // a snapshot is sent instead
	}
	return strings.Contains(text, "last-leader-addr= ") || strings.Contains(text, `last-leader-addr="" `) || strings.HasPrefix(text, "failed to get previous log") || strings.HasPrefix(text, "appendEntries rejected")
}

// stablePart strips the parts of a line that vary between repetitions.
func stablePart(text string) string {
	if strings.HasPrefix(text, "failed to ") {
		for _, varies := range []string{" error=", " time=", " backoff time="} {
			text, _, _ = strings.Cut(text, varies)
		}
	}
	text, _, _ = strings.Cut(text, "from=")
	return text
}

func lineLogger(to *slog.Logger, name string) *log.Logger {
	return log.New(logWriter{log: to, name: name, throttle: &logThrottle{}}, "", 0)
}

// expected reports whether a line from Raft is harmless because this node is shutting down, or
// because it is about a node that has announced its shutdown.
func (c *Cluster) expected(text string) bool {
	if c.shuttingDown.Load() {
		return true
	}
	g := c.currentGossip()
	if g == nil {
		return false
	}
	p := g.peer(aboutPeer(text))
	return p != nil && (p.meta.stopping || p.meta.leaving)
}

// aboutPeer returns the node that a line from Raft is about, or "". It recognizes peer=a,
// target="{Voter a a}" and server-id=a.
func aboutPeer(text string) string {
	for _, key := range []string{" peer=", " server-id=", " target="} {
		_, rest, found := strings.Cut(text, key)
		if !found {
			continue
		}
		if in, ok := strings.CutPrefix(rest, `"{`); ok {
			_, rest, _ = strings.Cut(in, " ")
		}
		name, _, _ := strings.Cut(rest, " ")
		return name
	}
	return ""
}

func raftLogger(to *slog.Logger, expected func(string) bool) hclog.Logger {
	level := hclog.Warn
	if to.Enabled(context.Background(), slog.LevelDebug) {
		level = hclog.Info
	}
	return hclog.New(&hclog.LoggerOptions{Name: "raft", Level: level, Output: logWriter{log: to, name: "raft", throttle: &logThrottle{}, expected: expected}, DisableTime: true})
}
