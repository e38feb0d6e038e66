package grid

import (
	"bytes"
	"fmt"
	"html"
	"strconv"
	"strings"

	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

type incidentKind string

const (
	lineFault     incidentKind = "line_fault"
	breakerOpened incidentKind = "breaker_opened"
	breakerClosed incidentKind = "breaker_closed"
	islanded      incidentKind = "islanded"
	rejoined      incidentKind = "rejoined"
	loadShed      incidentKind = "load_shed"
	loadRestored  incidentKind = "load_restored"
	agentFault    incidentKind = "agent_fault"
	agentLost     incidentKind = "agent_lost"
	agentBack     incidentKind = "agent_back"
)

type incident struct {
	What [16]byte `col:"what"`
	// Row is the row of the line or bus in its table, counted from 1.
	Row int `col:"row"`
}

func (i incident) kind() incidentKind { return incidentKind(bytes.TrimRight(i.What[:], "\x00")) }

func (m *model) recordIncident(c *sim.Context, what incidentKind, index int) {
	i := incident{Row: index + 1}
	copy(i.What[:], what)
	m.log.Write(c, i)
}

func (m *model) results(f *sim.Final) (map[string]any, error) {
	short, unserved := m.short.Of(f), m.unserved.Of(f)
	results := map[string]any{
		"lole":            short.Sum / sim.Hour.Seconds(),
		"lolp":            short.Mean,
		"lolf":            m.shortages.Of(f).Count,
		"eens":            unserved.Sum / sim.Hour.Seconds(),
		"max_unserved_mw": unserved.Max,
	}
	if m.Heartbeat > 0 {
		results["agents_lost"] = int64(m.lost.Of(f).Last)
	}
	if len(m.Faults) == 0 {
		return results, nil
	}
	first := map[incidentKind]any{}
	for r := range m.log.All(f) {
		if what := r.Row.kind(); first[what] == nil {
			first[what] = float64(r.Time) / float64(sim.Millisecond)
		}
	}
	for _, what := range []incidentKind{lineFault, breakerOpened, islanded, loadShed, agentLost} {
		results[string(what)+"_ms"] = first[what]
	}
	return results, nil
}

func (m *model) pictures(f *sim.Final) ([]sim.Picture, error) {
	return drawIncidents(f, m.log.Table, m.describe, incident.colour), nil
}

// drawIncidents draws the first incidents, if there are any, each with its place in the run.
func drawIncidents[R any](f *sim.Final, log sim.Table[R], describe func(R) string,
	colour func(R) picture.Colour) []sim.Picture {
	const (
		most      = 30
		rowHeight = 22
		left      = 520
		length    = 420
	)
	rows := log.First(f, most+1)
	if len(rows) == 0 {
		return nil
	}
	caption := fmt.Sprintf("Each bar spans the run, from 0 to %v. Orange dots mark problems, and blue dots mark recoveries.", f.End)
	if len(rows) > most {
		rows, caption = rows[:most], fmt.Sprintf("The first %d of %d incidents. %s", most, log.Count(f), caption)
	}
	svg := []byte(picture.Start(picture.Width, rowHeight*(len(rows)+1)))
	for i, r := range rows {
		y := rowHeight * (i + 1)
		svg = fmt.Appendf(svg, `<text x="10" y="%d">%v</text><text x="170" y="%[1]d">%[3]s</text>`,
			y+4, r.Time-r.Time%sim.Time(sim.Millisecond), html.EscapeString(describe(r.Row)))
		svg = fmt.Appendf(svg, `<path d="M%d %dh%d" %s stroke-width="3"/><circle cx="%.1f" cy="%[2]d" r="5" %[6]s/>`,
			left, y, length, picture.Rule.Stroke(), left+length*float64(r.Time)/float64(f.End), colour(r.Row).Fill())
	}
	return []sim.Picture{{Name: "incidents", Title: "Sequence of incidents", Caption: caption, SVG: append(svg, "</svg>"...)}}
}

func (i incident) colour() picture.Colour {
	switch i.kind() {
	case breakerClosed, rejoined, loadRestored, agentBack:
		return picture.Category(0)
	}
	return picture.Alarm
}

func (m *model) describe(i incident) string {
	what := strings.ReplaceAll(string(i.kind()), "_", " ")
	switch i.kind() {
	case lineFault, breakerOpened, breakerClosed, islanded, rejoined:
		return what + ": line " + strconv.Quote(m.Lines[i.Row-1].Name)
	}
	return what + ": bus " + strconv.Quote(m.buses[i.Row-1].Name)
}
