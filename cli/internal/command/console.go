package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"syscall"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/summary"
)

// Console is where a command line prints: results on standard output, and messages, warnings and
// progress on standard error.
type Console struct {
	// Program is the program's name as it appears in messages.
	Program        string
	Stdout, Stderr io.Writer
	// Unread is done once the reader of standard output has gone.
	Unread context.Context
	// FirstLine is the delay before the first progress line. 0 means the usual interval.
	FirstLine time.Duration

	// stdoutFile is the file behind Stdout, or nil.
	stdoutFile *os.File
	// progressJSON is set by --progress-json.
	progressJSON bool
	// full is set by --full.
	full bool
	// strict is set by --strict.
	strict bool
	// accept is the list accept_warnings of the scenario that the command was given.
	accept []string
	// warned holds the warnings that were printed before the run.
	warned []string
	// running is nil until a command runs. Earlier errors concern its flags or arguments.
	running *cobra.Command
	naming
}

// watchStdout wraps Stdout so that writes are discarded once its reader has gone, and sets Unread.
// It must be called before any output.
func (c *Console) watchStdout() {
	c.stdoutFile, _ = c.Stdout.(*os.File)
	out := newDiscardingWriter(c.Stdout)
	c.Stdout = out
	c.Unread = out.unread
}

// Notify prints a message on stderr, prefixed with the program's name.
func (c *Console) Notify(message string) {
	fmt.Fprintf(c.Stderr, "%s: %s\n", c.Program, summary.Printable(c.named(message)))
}

// Printf prints text as the output of a command.
func (c *Console) Printf(format string, args ...any) error {
	_, err := fmt.Fprintf(c.Stdout, format, args...)
	return err
}

// PrintJSON prints v as the output of a command.
func (c *Console) PrintJSON(v any) error {
	data, err := summary.Encode(v)
	if err != nil {
		return err
	}
	_, err = c.Stdout.Write(data)
	return err
}

// Table prints rows in aligned columns. The first row is the header.
func (c *Console) Table(rows [][]string) error {
	w := tabwriter.NewWriter(c.Stdout, 0, 0, 2, ' ', 0)
	for _, row := range rows {
		for i, cell := range row {
			row[i] = summary.OneLine(cmp.Or(cell, "-"))
		}
		if _, err := fmt.Fprintln(w, strings.Join(row, "\t")); err != nil {
			return err
		}
	}
	return w.Flush()
}

// printFacts prints names and values, except where the value is empty.
func (c *Console) printFacts(facts [][2]string) error {
	for _, fact := range facts {
		if fact[1] == "" {
			continue
		}
		if err := c.Printf("%-10s %s\n", fact[0], summary.OneLine(fact[1])); err != nil {
			return err
		}
	}
	return nil
}

// onTerminal reports whether standard error is a terminal.
func (c *Console) onTerminal() bool {
	f, ok := c.Stderr.(*os.File)
	return ok && enableEscapes(f)
}

// AddSummaryFlags adds --full and --strict to a command that prints the summary of a run or a sweep.
func (c *Console) AddSummaryFlags(cmd *cobra.Command) {
	c.addStrict(cmd)
	cmd.Flags().BoolVar(&c.full, "full", false,
		"print the full summary on a terminal too, with results under their paths, as for a pipe or file")
}

// SummaryFormat returns the format in which a summary is printed, given the value of --output.
func (c *Console) SummaryFormat(output string) string {
	if output == "text" && !c.full && c.stdoutFile != nil && term.IsTerminal(int(c.stdoutFile.Fd())) {
		return summary.Short
	}
	return output
}

// sharesOutput reports whether standard output and standard error go to one terminal, pipe or file.
func (c *Console) sharesOutput() bool {
	stderr, _ := c.Stderr.(*os.File)
	a, _ := stderr.Stat() // without a file the result is nil, which SameFile never matches
	b, _ := c.stdoutFile.Stat()
	return os.SameFile(a, b)
}

// showsColour reports whether standard output takes colours, and the user allows them.
func (c *Console) showsColour() bool {
	allowed := os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb"
	return allowed && c.stdoutFile != nil && enableEscapes(c.stdoutFile)
}

// usesProcessStdout reports whether Stdout is the standard output of the process.
func (c *Console) usesProcessStdout() bool { return c.stdoutFile == os.Stdout }

// discardingWriter wraps standard output and discards writes once the reader has gone, so that a
// closed pipe or terminal changes neither what a command does nor its exit code. Other errors, such
// as a full disk, are returned.
type discardingWriter struct {
	w        io.Writer
	terminal bool
	// unread is done when the reader has gone.
	unread context.Context
	gone   func()
}

func newDiscardingWriter(w io.Writer) *discardingWriter {
	file, isFile := w.(*os.File)
	f := &discardingWriter{w: w, terminal: isFile && term.IsTerminal(int(file.Fd()))}
	f.unread, f.gone = context.WithCancel(context.Background())
	return f
}

// Write implements io.Writer.
func (f *discardingWriter) Write(p []byte) (int, error) {
	n, err := f.w.Write(p)
	if oserror.IsBrokenPipe(err) || (f.terminal && errors.Is(err, syscall.EIO)) {
		f.gone()
		return len(p), nil
	}
	return n, err
}
