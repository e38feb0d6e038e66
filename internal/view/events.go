package view

import (
	"context"
	"net/url"
	"slices"
	"strings"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// maxText limits a text that is sought, in bytes.
const maxText = 200

// filter is the visitor that finds the last events that match.
type filter struct {
	// entities is empty to match any.
	entities []sim.EntityID
	// sent also matches what they have sent.
	sent  bool
	kinds sim.KindSet
	// event is negative to match any.
	event  int
	logged bool
	// text is in lower case.
	text string
	// name is the same text, for the names of entities.
	name node.Sought
	// after is the position up to which nothing matches.
	after position
	// enough, unless 0, is the number of matches that completes the scan.
	enough  int
	matches recent[position]
}

func (f *filter) begin(e *visit) bool {
	if !f.after.before(e.at) || f.kinds&(1<<e.Kind) == 0 || (f.event >= 0 && f.event != int(e.Message.Event())) {
		return false
	}
	if len(f.entities) > 0 && !slices.Contains(f.entities, e.Entity) && !(f.sent && slices.Contains(f.entities, e.Message.Sender())) {
		return false
	}
	if f.logged || f.text != "" {
		e.listen()
	}
	return true
}

func (f *filter) end(e *visit) bool {
	log := e.replay.listener.Log()
	if f.logged && len(log) == 0 {
		return false
	}
	if f.text != "" && !mentions(f.text, log...) && !mentions(f.text, e.replay.prog.EventName(e.Message.Event())) && !f.names(e) {
		return false
	}
	f.matches.add(e.at)
	return f.matches.count == f.enough
}

// names reports whether the text is the ID of an event's entity, or its name or a part of that.
func (f *filter) names(e *visit) bool {
	label := ""
	if e.failure == "" { // a failed handler may have left a state that has no label
		label = e.Label()
	}
	match := f.name.Match(e.replay.prog.Kinds[e.Kind].Name, e.Entity, label)
	return match == node.ByName || match == node.ByID || match == node.ByPart || mentions(f.text, label)
}

// mentions reports whether a line contains a text, which is in lower case, in any case.
func mentions(text string, lines ...string) bool {
	return slices.ContainsFunc(lines, func(line string) bool { return strings.Contains(strings.ToLower(line), text) })
}

func soughtText(text string) (string, error) {
	if len(text) > maxText {
		return "", errorf(Invalid, "the text %q has %d bytes: shorten it to at most %d", clip(text), len(text), maxText)
	}
	return strings.ToLower(text), nil
}

// eventOf returns the number of the event with a name.
func (d *description) eventOf(name string) (int, error) {
	event, err := find("event", name, append(slices.Clone(d.about.Events), "start"))
	if event == len(d.about.Events) {
		event = sim.StartEvent
	}
	return event, err
}

// entitiesOf parses a comma-separated list of IDs.
func (d *description) entitiesOf(text string, most int) (ids []sim.EntityID, _ error) {
	if n := strings.Count(text, ",") + 1; n > most {
		return nil, errorf(Invalid, "%d entities: choose at most %d", n, most)
	}
	for word := range strings.SplitSeq(text, ",") {
		id, err := d.entityOf(word)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids, nil
}

func (d *description) filterOf(q url.Values) (f *filter, err error) {
	for _, name := range []string{"sent", "logged"} {
		if q.Has(name) && q.Get(name) != "1" {
			return nil, errorf(Invalid, "%s=%q: set it to 1, or omit it", name, clip(q.Get(name)))
		}
	}
	f = &filter{kinds: sim.AnyKind, event: -1, sent: q.Has("sent"), logged: q.Has("logged")}
	if f.matches.most, err = limitOf(q, 200, maxListed); err == nil {
		f.text, err = soughtText(q.Get("text"))
		f.name = node.Seek(f.text)
	}
	if err == nil && q.Has("entity") {
		f.entities, err = d.entitiesOf(q.Get("entity"), 200)
	}
	if err == nil && q.Has("kind") {
		f.kinds, err = d.kinds(q.Get("kind"))
	}
	if err == nil && q.Has("event") {
		f.event, err = d.eventOf(q.Get("event"))
	}
	return f, err
}

func (v *Viewer) events(ctx context.Context, d *description, q url.Values) (*Events, error) {
	f, err := d.filterOf(q)
	if err != nil {
		return nil, err
	}
	s, err := v.stretchOf(ctx, d, q)
	if err != nil {
		return nil, err
	}
	f.after.time = s.from
	from, err := v.scan(ctx, s.origins, s.to, f)
	if err != nil {
		return nil, err
	}
	listed, err := v.occurrences(ctx, d, f.matches.list())
	return &Events{listed, moment(max(from, s.from)), moment(s.to.time), f.matches.count}, err
}
