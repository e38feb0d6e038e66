package exchange

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// NoShotInletHelp tells the user how a scenario gets a ShotInlet.
const NoShotInletHelp = "give their targets a combat part, as the scenario exercise does"

// The events of a shot, the results of a detonation, and the name of a munition that has no other.
const (
	Fire       = "fire"
	Detonation = "detonation"

	Impact = "impact"
	Burst  = "burst"
	Miss   = "miss"

	OtherMunition = "other"
)

// Shot is a fire or a detonation, as a run knows it.
type Shot struct {
	Event, Munition, Result string
	// By and Target are 0 for an entity that the run does not have.
	By, Target sim.EntityID
	At         sim.Vec
}

// ShotInlet is an input by which an entity learns of the shots of other simulators.
type ShotInlet struct{ form }

// ShotInlets returns the inlets of each kind that has any.
func ShotInlets(d *participant.Description) map[int][]ShotInlet {
	inlets := map[int][]ShotInlet{}
	for _, info := range d.Inputs {
		f := formOf(info)
		if !f.has("event", "munition", "result", "by", "target") {
			continue
		}
		for _, kind := range Kinds(d) {
			if slices.Contains(d.Kinds[kind].Inputs, info.Name) {
				inlets[kind] = append(inlets[kind], ShotInlet{f})
			}
		}
	}
	return inlets
}

// Munitions returns the names that the input tells apart.
func (in ShotInlet) Munitions() []string { return in.field("munition").Enum }

// Report returns the input that tells an entity of a shot.
func (in ShotInlet) Report(to sim.EntityID, s Shot) participant.Input {
	values := map[string]any{
		"event": s.Event, "munition": s.Munition, "result": s.Result,
		"by": int64(s.By), "target": int64(s.Target),
		in.axes[0]: s.At.X, in.axes[1]: s.At.Y,
	}
	if in.field(in.axes[2]) != nil {
		values[in.axes[2]] = s.At.Z
	}
	return participant.Input{ID: to, Name: in.Input.Name, Values: values}
}

// ShotLog reads the run's own shots from the table of that name. It adds its question to the
// requests of a client, whose own subscriptions cannot begin at a time.
type ShotLog struct {
	run   participant.Run
	table *participant.Table
	// since is when the gateway joined. Earlier shots belong to the time before a resume.
	since sim.Time
	next  int64
	shots []Shot
	lost  int64
}

// FollowShots makes each step of a client read the new shots, if the run has such a table.
func FollowShots(c *participant.Client) *ShotLog {
	l := &ShotLog{run: c.Run, since: c.Now()}
	if table, err := c.Description.Table("shots"); err == nil && holdsShots(table) {
		l.table = table
		c.Run = l
	}
	return l
}

// holdsShots tells the table of the part combat from another table of the same name.
func holdsShots(t *participant.Table) bool {
	want := []string{"event text", "target entity", "float", "float", "float", "munition text", "result text"}
	return slices.EqualFunc(t.Columns, want, func(c participant.Column, want string) bool {
		return c.Name+" "+c.Type == want || (c.Type == want && c.Size == 8)
	})
}

// Exchange implements participant.Run.
func (l *ShotLog) Exchange(ctx context.Context, q participant.Request) (*participant.Reply, error) {
	if !q.Wait {
		return l.run.Exchange(ctx, q)
	}
	others := len(q.Rows)
	q.Rows = append(slices.Clip(q.Rows), participant.RowsFrom{Table: l.table.Name, From: l.next})
	reply, err := l.run.Exchange(ctx, q)
	if err != nil || !reply.Arrived() {
		return reply, err
	}
	if len(reply.Rows) != len(q.Rows) {
		return nil, errors.New("the run has not returned the rows of the table shots")
	}
	l.add(reply.Rows[others])
	reply.Rows = append([]*record.Rows(nil), reply.Rows[:others]...)
	return reply, nil
}

func (l *ShotLog) add(rows *record.Rows) {
	if len(rows.Times) > 0 && rows.Times[0] >= l.since {
		l.lost += rows.First - l.next
	}
	l.next = rows.First + int64(len(rows.Times))
	data := rows.Data
	cells := make([][]byte, len(l.table.Columns))
	text := func(column int) string { return string(bytes.TrimRight(cells[column], "\x00")) }
	word := func(column int) uint64 { return binary.LittleEndian.Uint64(cells[column]) }
	number := func(column int) float64 { return math.Float64frombits(word(column)) }
	for i, t := range rows.Times {
		for k, column := range l.table.Columns {
			cells[k], data = data[:column.Size], data[column.Size:]
		}
		if t >= l.since {
			l.shots = append(l.shots, Shot{
				Event: text(0), By: rows.Entities[i], Target: sim.EntityID(word(1)),
				At:       sim.Vec{X: number(2), Y: number(3), Z: number(4)},
				Munition: text(5), Result: text(6),
			})
		}
	}
}

// Take returns the shots since the last call, and the number of those that the run has not kept.
func (l *ShotLog) Take() (shots []Shot, lost int64) {
	shots, lost = l.shots, l.lost
	l.shots, l.lost = nil, 0
	return shots, lost
}
