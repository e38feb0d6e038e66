package hla

import (
	"context"
	"fmt"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// rows sends the rows of tables as interactions. It adds its question to the requests of a client,
// whose own subscriptions can neither end nor begin at a time.
type rows struct {
	run    participant.Run
	link   *link
	tally  *tally
	tables []participant.Table
	// next holds, for each table, the number after the last row that was read.
	next []int64
	// read has an entry for each of wanted, once the run has arrived.
	wanted []*class
	read   []*record.Rows
}

func newRows(l *link, m *model, run *participant.Client, t *tally) *rows {
	l.call(&fedpb.CallRequest_SetInteractionRelevanceAdvisorySwitch{SetInteractionRelevanceAdvisorySwitch: &fedpb.Switch{On: true}})
	for _, c := range append([]*class{m.end}, m.tables...) {
		l.findInteractionClass(c)
		l.call(&fedpb.CallRequest_PublishInteractionClass{PublishInteractionClass: subject(c.handle)})
	}
	r := &rows{run: run.Run, link: l, tally: t, tables: run.Description.Tables, next: make([]int64, len(m.tables))}
	run.Run = r
	return r
}

// Exchange implements participant.Run.
func (r *rows) Exchange(ctx context.Context, q participant.Request) (*participant.Reply, error) {
	if !q.Wait || r.read != nil {
		return r.run.Exchange(ctx, q)
	}
	for _, c := range r.wanted {
		q.Rows = append(q.Rows, participant.RowsFrom{Table: r.tables[c.index].Name, From: r.next[c.index]})
	}
	reply, err := r.run.Exchange(ctx, q)
	if err != nil || !reply.Arrived() {
		return reply, err
	}
	if len(reply.Rows) != len(q.Rows) {
		return nil, fmt.Errorf("the run returned rows for %d tables instead of %d", len(reply.Rows), len(q.Rows))
	}
	r.read, reply.Rows = reply.Rows, nil
	return reply, nil
}

// send sends the rows of the step that began at from. Older ones had no subscriber in their time.
func (r *rows) send(from sim.Time, stamp *fedpb.Handle) {
	for k, read := range r.read {
		c := r.wanted[k]
		table := &r.tables[c.index]
		if lost := read.First - r.next[c.index]; lost > 0 && len(read.Times) > 0 && read.Times[0] >= from {
			r.tally.Unsent += lost
			r.tally.name("lost rows", "%d rows of table %s were not sent because a run keeps only its last %d: "+
				"shorten the step with every=T",
				lost, table.Name, record.RecentRows)
		}
		r.next[c.index] = read.First + int64(len(read.Times))
		for i, t := range read.Times {
			if t < from {
				continue
			}
			values := [][]byte{encodeWhole(read.First + int64(i)), encodeWhole(int64(t)), encodeWhole(int64(read.Entities[i]))}
			data := read.Data[i*(len(read.Data)/len(read.Times)):]
			for _, column := range table.Columns {
				values = append(values, encodeCell(column.Type, data[:column.Size]))
				data = data[column.Size:]
			}
			r.tally.sent(&r.tally.Rows, c, r.link.interact(c, stamp, values...))
		}
	}
	r.read, r.wanted = nil, nil
}
