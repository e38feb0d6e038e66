package roads

import (
	"iter"
	"slices"

	"github.com/simnode/simnode/internal/base/prefetch"
	"github.com/simnode/simnode/sim"
)

// linkRow is a row of the table of links.
type linkRow struct {
	Link     int32   `col:"link"`
	From     name    `col:"from"`
	To       name    `col:"to"`
	Start    float64 `col:"start" unit:"s"`
	Vehicles int32   `col:"vehicles"`
	Time     float64 `col:"travel_time" unit:"s"`
	Queue    int32   `col:"queue"`
}

// linkRowMaker turns notes into the rows of one interval.
type linkRowMaker struct {
	traffic  *Traffic
	interval int
	// at is the time of the rows.
	at   sim.Time
	rows []sim.Row[linkRow]
	// tallies is scratch space.
	tallies []tally
}

// addAll is add for the junctions from first on, and replaces their notes by the rest. It prefetches
// the notes and the links, which would otherwise take most of its time.
func (m *linkRowMaker) addAll(first int, unread []packedNotes) {
	const notesAhead, linksAhead = 16, 6
	t := m.traffic
	for i := range unread {
		if next := i + notesAhead; next < len(unread) && len(unread[next]) > 0 {
			prefetch.Value(&unread[next][0])
		}
		if next := i + linksAhead; next < len(unread) && unread[next].startsBy(m.interval) {
			for _, link := range t.router.entries[first+next] {
				prefetch.Value(&t.links[link])
			}
		}
		unread[i] = m.add(int32(first+i), unread[i])
	}
}

// add adds a row for each link to a junction that has had traffic. It reads the notes up to the
// first of a later interval, and returns the rest. Those of earlier intervals hold only arrivals.
func (m *linkRowMaker) add(here int32, notes packedNotes) packedNotes {
	if !notes.startsBy(m.interval) {
		return notes
	}
	t := m.traffic
	entries := t.router.entries[here]
	m.tallies = reaching(m.tallies[:0], len(entries)-1)
	var n note
	for notes.startsBy(m.interval) {
		notes = notes.cut(&n)
		if int(n.Interval) == m.interval && int(n.Queue) < len(entries) {
			m.tallies[n.Queue].add(&n.Tally)
		}
	}
	window := t.windowOf(m.interval)
	for k, link := range entries {
		was := &m.tallies[k]
		if was.Left == 0 && was.Longest == 0 {
			continue
		}
		l := &t.links[link]
		m.rows = append(m.rows, sim.Row[linkRow]{Time: m.at, Entity: t.entityOf(here), Row: linkRow{
			Link:     link + 1,
			From:     t.names[l.from],
			To:       t.names[here],
			Start:    window.From.Seconds(),
			Vehicles: was.Left,
			Time:     t.meanTime(l, *was, window),
			Queue:    was.Longest,
		}})
	}
	return notes
}

// finalLinkRows yields the rows of the table by interval, and then by junction. Their time is the
// last instant of the interval.
func (t *Traffic) finalLinkRows(f *sim.Final) iter.Seq[[]sim.Row[linkRow]] {
	return func(yield func([]sim.Row[linkRow]) bool) {
		all := t.tallies(f)
		unread := slices.Clone(all.notes)
		batches := make([][]sim.Row[linkRow], f.Team.Size())
		// A batch is large enough for all workers to share its encoding.
		perBatch := junctionsPerTask * min(len(batches), 8)
		for interval := range all.intervals {
			at := min(t.startOf(int32(t.Iterations-1))+t.windowOf(interval).Until, f.End) - 1
			for first := 0; first < len(unread); first += len(batches) * perBatch {
				some := unread[first:min(first+len(batches)*perBatch, len(unread))]
				f.Team.Ranges(len(some), perBatch, func(from, to int) {
					m := linkRowMaker{traffic: t, interval: interval, at: at, rows: batches[from/perBatch]}
					m.addAll(first+from, some[from:to])
					batches[from/perBatch] = m.rows
				})
				for i, batch := range batches {
					if !yield(batch) {
						return
					}
					batches[i] = batch[:0]
				}
			}
		}
	}
}

// announceLinks gives participants the rows of the interval that a junction has just packed.
func (t *Traffic) announceLinks(c *sim.Context, notes packedNotes, interval int) {
	if !t.linkRows.IsWatched(c) {
		return
	}
	m := linkRowMaker{traffic: t, interval: interval}
	m.add(t.junctionOf(c.Self()), notes)
	for _, row := range m.rows {
		t.linkRows.Announce(c, row.Row)
	}
}
