package command

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/summary"
)

func (e *Env) logsCommand() *cobra.Command {
	follow, lines := false, Count{Most: 10_000}
	cmd := &cobra.Command{
		Use:   "logs [NODE] [flags]",
		Short: "Show a node's log",
		Long: `Shows the last lines of a node's log. NODE defaults to the node you connect to. With -o json, each line is
a JSON object.

` + clientCodes,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 1 {
				return fmt.Errorf("logs takes one node, got extra argument %q: %s", args[1], cmd.UseLine())
			}
			return nil
		},
	}
	cmd.Flags().BoolVar(&follow, "follow", false, "stream new lines until interrupted")
	cmd.Flags().Var(&lines, "lines", "number of recent lines to show (default 100)")
	return e.clientCommand(cmd, func(ctx context.Context, c *api.Client, f *clientFlags, args []string) error {
		q := api.LogQuery{Node: cmp.Or(args...), Follow: follow, Lines: lines.N}
		show := e.logText
		if f.format.Text == "json" {
			show = e.logJSON
		}
		ctx, cancel := wait.Either(ctx, e.Unread)
		defer cancel()
		err := c.Logs(ctx, q, show)
		if e.Unread.Err() == nil {
			return err
		}
		return nil
	})
}

func (e *Env) logText(l api.LogLine) error {
	var b strings.Builder
	fmt.Fprintf(&b, "%s %-5s %s", l.Time.UTC().Format("2006-01-02T15:04:05.000Z"), summary.OneLine(l.Level), summary.OneLine(l.Text))
	for _, f := range l.Fields {
		value := summary.OneLine(f.Value)
		if value == "" || strings.ContainsAny(value, " \"=") {
			value = fmt.Sprintf("%q", f.Value)
		}
		fmt.Fprintf(&b, " %s=%s", summary.OneLine(f.Key), value)
	}
	return e.Printf("%s\n", b.String())
}

func (e *Env) logJSON(l api.LogLine) error {
	type field struct {
		Key   string `json:"key"`
		Value string `json:"value"`
	}
	fields := []field{}
	for _, f := range l.Fields {
		fields = append(fields, field(f))
	}
	return json.NewEncoder(e.Stdout).Encode(struct {
		Time   string  `json:"time"`
		Level  string  `json:"level"`
		Text   string  `json:"text"`
		Fields []field `json:"fields"`
	}{l.Time.UTC().Format(time.RFC3339Nano), l.Level, l.Text, fields})
}
