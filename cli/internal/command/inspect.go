package command

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

func (e *Env) inspectCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "inspect",
		Short: "Show an entity or an agent of a run",
		Long: `Shows the entity with the name or ID ENTITY at the run's current time: its state, what it has published, its
pending events and what it sees. It does not pause the run.

For an agent of a swarm, give its kind and ID, as in "wolf 17". The ID alone is enough unless another swarm, or an entity
that is no block, has it too. The name of a swarm or of a kind counts its agents, and lists the first.`,
	}
	return e.onView(cmd, "ENTITY", func(ctx context.Context, v *jobView, name string) error {
		id, err := v.findEntity(ctx, name)
		if err != nil {
			return err
		}
		query := url.Values{"id": {fmt.Sprint(uint64(id))}}
		if isNumber(name) {
			query.Set("agents", "1")
		}
		x, err := askView[view.Entity](ctx, v, "entity", query)
		if err != nil {
			return err
		}
		return v.print(x, entityLines(x))
	})
}

func (e *Env) traceCommand() *cobra.Command {
	from, limit := "", Count{Most: 10_000}
	cmd := &cobra.Command{
		Use:   "trace",
		Short: "Show the last events of an entity",
		Long: `Shows the last events that the entity with the name or ID ENTITY has handled up to the run's current time, each
with its payload, what the handler did and logged, and how the state changed. The events are found by replaying that
period.`,
	}
	cmd.Flags().StringVar(&from, "from", "", "look back as far as `TIME` (default: two checkpoints, or a few seconds of computation)")
	cmd.Flags().Var(&limit, "limit", "number of events to show (default 20)")
	return e.onView(cmd, "ENTITY", func(ctx context.Context, v *jobView, name string) error {
		id, err := v.findEntity(ctx, name)
		if err != nil {
			return err
		}
		if err := NotEmpty(cmd.Flags(), "from"); err != nil {
			return err
		}
		query := url.Values{"id": {fmt.Sprint(uint64(id))}, "from": {from}}
		if limit.N > 0 {
			query.Set("limit", limit.String())
		}
		t, err := askView[view.Trace](ctx, v, "trace", query)
		if err != nil {
			return err
		}
		return v.print(t, traceLines(t))
	})
}

// findEntity returns the entity that text names. An ID is taken as it is, since its entity need not
// exist at this time.
func (v *jobView) findEntity(ctx context.Context, text string) (sim.EntityID, error) {
	if text = strings.TrimSpace(text); isNumber(text) {
		return parseEntity(text)
	}
	found, err := askView[view.Brief](ctx, v, "named", url.Values{"name": {text}})
	if err != nil {
		return 0, err
	}
	return found.ID, nil
}

func isNumber(text string) bool { return strings.Trim(strings.TrimSpace(text), "0123456789") == "" }

func parseEntity(text string) (sim.EntityID, error) {
	id, err := strconv.ParseUint(text, 10, 64)
	if err != nil || id == 0 {
		return 0, usage.Errorf("%q is not a valid entity ID: expected a number, 1 or greater", text)
	}
	return sim.EntityID(id), nil
}

// briefText formats an entity, as in "ATL-BOS (aircraft, ID 17)", or an agent, as in "wolf 17".
func briefText(b view.Brief) string {
	if agents.IsAddress(uint64(b.ID)) {
		return b.Name
	}
	return b.WithID()
}

func valueText(f sim.Field) string {
	if f.Unit == "" || f.Unit == "1" {
		return cmp.Or(f.Label, f.Value)
	}
	return f.Value + " " + f.Unit
}

func fieldsText(fields []sim.Field) string {
	var words []string
	for _, f := range fields {
		words = append(words, strings.TrimPrefix(f.Name+": ", ": ")+valueText(f))
	}
	return strings.Join(words, ", ")
}

// eventText formats an event, as in "ping {n: 3} from 7".
func eventText(e view.Event) string {
	text := e.Event
	if len(e.Payload) > 0 {
		text += " {" + fieldsText(e.Payload) + "}"
	}
	if e.Source != 0 && e.Source != e.Entity {
		text += fmt.Sprintf(" from %d", e.Source)
	}
	return text
}

// section formats a heading and indented rows of two columns, or returns nil if there are no rows.
// If the total, all, exceeds the number of rows, a last line says how many are omitted.
func section(heading string, rows [][2]string, all int) []string {
	if len(rows) == 0 {
		return nil
	}
	lines, width := []string{heading}, 0
	for _, row := range rows {
		width = max(width, utf8.RuneCountInString(row[0]))
	}
	for _, row := range rows {
		lines = append(lines, fmt.Sprintf("  %-*s  %s", width, row[0], row[1]))
	}
	if more := all - len(rows); more > 0 {
		lines = append(lines, fmt.Sprintf("  ... %s more", summary.Group(uint64(more))))
	}
	return lines
}

func fieldSection(heading string, fields []sim.Field) []string {
	var rows [][2]string
	for _, f := range fields {
		rows = append(rows, [2]string{f.Name, valueText(f)})
	}
	return section(heading, rows, 0)
}

func entityLines(x *view.Entity) []string {
	head := fmt.Sprintf("%s at %s", briefText(x.Brief), x.Time.Text)
	if x.Region != nil {
		head += fmt.Sprintf(", in region %d", *x.Region)
	}
	if x.Node != "" {
		head += " on node " + x.Node
	}
	var pending, sees [][2]string
	for _, e := range x.Pending {
		pending = append(pending, [2]string{e.Time.Text, eventText(e)})
	}
	for _, n := range x.Sees {
		sees = append(sees, [2]string{briefText(n.Brief), fmt.Sprintf("%.6g m", n.Distance)})
	}
	place, motion := "position", x.Motion
	if len(motion) == 1 && motion[0].Name == "position" {
		place, motion = "no position; the map puts it at", nil
	}
	lines := []string{head, fmt.Sprintf("%s %.7g, %.7g, %.7g", place, x.Position[0], x.Position[1], x.Position[2])}
	lines = append(lines, fieldSection("state", x.State)...)
	lines = append(lines, fieldSection("motion", motion)...)
	lines = append(lines, fieldSection("public", x.Public)...)
	lines = append(lines, section("pending", pending, x.PendingCount)...)
	return append(lines, section("sees", sees, x.SeesCount)...)
}

// traceLines formats a trace. It shows the whole state after the first event, and only the changed
// fields after later ones.
func traceLines(t *view.Trace) []string {
	lines := []string{fmt.Sprintf("%s, from %s to %s: the last %d of %d events", t.Name, t.From.Text, t.To.Text, len(t.Events), t.Count)}
	if len(t.Events) == 0 {
		lines[0] = fmt.Sprintf("%s handled no events from %s to %s", t.Name, t.From.Text, t.To.Text)
	}
	values := map[string]string{}
	for _, e := range t.Events {
		lines = append(lines, e.Time.Text+"  "+eventText(e.Event))
		for _, effect := range e.Effects {
			lines = append(lines, "  "+effect)
		}
		for _, line := range e.Log {
			lines = append(lines, "  log: "+line)
		}
		if e.Failure != "" {
			lines = append(lines, "  fails: "+e.Failure)
		}
		var changed []sim.Field
		for _, f := range e.State {
			if was, known := values[f.Name]; !known || was != f.Value {
				changed, values[f.Name] = append(changed, f), f.Value
			}
		}
		if len(changed) > 0 {
			lines = append(lines, "  state: "+fieldsText(changed))
		}
	}
	return lines
}
