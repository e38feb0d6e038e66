package roads

import "github.com/simnode/simnode/sim"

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

// announceLinks writes the rows of the interval that a junction has just packed.
func (t *Traffic) announceLinks(c *sim.Context, notes packedNotes, interval int) {
	m := linkRowMaker{traffic: t, interval: interval}
	m.add(t.junctionOf(c.Self()), notes)
	for _, row := range m.rows {
		t.linkRows.Write(c, row.Row)
	}
}
