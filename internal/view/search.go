package view

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// This file finds entities by what users type. node.Name decides what they are called.

// hit is an entity that a search has found.
type hit struct {
	Brief
	match node.Match
	rank  int
}

// lookUp returns the first entities that a text finds, the best first, and the number of all.
func (v *Viewer) lookUp(ctx context.Context, d *description, text string) (hits []hit, count int, _ error) {
	if text == "" || len(text) > maxText {
		return nil, 0, errorf(Invalid, "search for %q: expected an id, or up to %d bytes of a name or kind", clip(text), maxText)
	}
	question := node.Question{Search: text}
	if ids := d.numbered(text); ids != nil {
		question = node.Question{Name: ids}
	}
	a, err := v.settledLook(ctx, question)
	if err != nil {
		return nil, 0, err
	}
	sought := node.Seek(text)
	for _, b := range a.Briefs {
		h := hit{Brief: d.brief(b)}
		ownID := b.ID
		if _, agent, isAgent := d.agents.Split(uint64(b.ID)); isAgent {
			ownID = sim.EntityID(agent)
		}
		h.match = sought.Match(h.Kind, ownID, h.Label)
		h.rank = h.match.Rank(d.prog.Kinds[b.Kind])
		hits = append(hits, h)
	}
	label := func(h hit) string {
		if d.isAgent(h.ID) {
			return "" // each node has sent those with the lowest IDs
		}
		return h.Label
	}
	slices.SortFunc(hits, func(a, b hit) int {
		return cmp.Or(a.rank-b.rank, strings.Compare(label(a), label(b)), cmp.Compare(a.ID, b.ID))
	})
	return hits, max(a.Found, len(hits)), nil
}

func (v *Viewer) search(ctx context.Context, d *description, q url.Values) (*Found, error) {
	const most = 50
	hits, count, err := v.lookUp(ctx, d, strings.TrimSpace(q.Get("text")))
	if err != nil {
		return nil, err
	}
	found := &Found{Entities: []Brief{}, Count: count}
	for _, h := range hits[:min(len(hits), most)] {
		found.Entities = append(found.Entities, h.Brief)
	}
	return found, nil
}

// named returns the one entity that a user means. All commands and fields that take an entity ask it.
func (v *Viewer) named(ctx context.Context, d *description, q url.Values) (*Brief, error) {
	text := strings.TrimSpace(q.Get("name"))
	hits, count, err := v.lookUp(ctx, d, text)
	if err != nil {
		return nil, err
	}
	if len(hits) == 0 {
		return nil, errorf(Invalid, "no entity has %q in its name or kind at this time: "+
			"specify part of a name, or an ID, or go to a time at which the entity exists", clip(text))
	}
	meant := slices.DeleteFunc(slices.Clone(hits), func(h hit) bool { return h.Name != text })
	if best := hits[0].match; len(meant) == 0 && best < node.ByPart {
		meant = slices.DeleteFunc(slices.Clone(hits), func(h hit) bool { return h.match != best })
	}
	switch {
	case len(meant) == 1:
		return &meant[0].Brief, nil
	case count == 1:
		return &hits[0].Brief, nil
	}
	return nil, d.ambiguous(text, hits, count)
}

func (d *description) ambiguous(text string, hits []hit, count int) error {
	const listed = 10
	var names []string
	for _, h := range hits[:min(len(hits), listed)] {
		isNamesake := func(other hit) bool { return other.Name == h.Name && other.ID != h.ID }
		switch {
		case d.isAgent(h.ID):
			names = append(names, h.Name)
		case h.WithID() == h.Name && slices.ContainsFunc(hits, isNamesake):
			names = append(names, fmt.Sprintf("%s (ID %d)", h.Name, h.ID))
		default:
			names = append(names, h.WithID())
		}
	}
	if count > len(names) {
		names = append(names, "…")
	}
	if d.isAgent(hits[0].ID) {
		return errorf(Invalid, "%d agents or entities match %q; specify one, as in %q: %s",
			count, clip(text), hits[0].Name, strings.Join(names, ", "))
	}
	return errorf(Invalid, "%d entities match %q; specify one by its name or ID: %s", count, clip(text), strings.Join(names, ", "))
}

// WithID returns the name, followed by what it does not tell of the kind and ID, as in
// "ATL to BOS (aircraft, ID 17)".
func (b Brief) WithID() string {
	if b.Name == fmt.Sprintf("%s %d", b.Kind, b.ID) {
		return b.Name
	}
	if slices.Contains(strings.Fields(b.Name), b.Kind) {
		return fmt.Sprintf("%s (ID %d)", b.Name, b.ID)
	}
	return fmt.Sprintf("%s (%s, ID %d)", b.Name, b.Kind, b.ID)
}
