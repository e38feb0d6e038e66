package platform

import (
	"fmt"
	"iter"
	"strings"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/scenario"
)

// This file finds the events that rules and processes name.

// signals yields the signals of the template, by the names that scripts use.
func (t *template) signals() iter.Seq2[string, *signal] {
	slots := append([]*Slot{t.compiler.common}, t.slots...)
	if t.outside != nil {
		slots = append(slots, t.outside)
	}
	return func(yield func(string, *signal) bool) {
		for _, s := range slots {
			for _, sig := range s.signals {
				if !yield(strings.TrimPrefix(s.name+"."+sig.name, "."), sig) {
					return
				}
			}
		}
	}
}

// signalNamed returns the signal of a name such as eye.found, or nil.
func (t *template) signalNamed(name string) *signal {
	for full, sig := range t.signals() {
		if full == name {
			return sig
		}
	}
	return nil
}

// signal returns the signal that a node names, or nil after a problem.
func (t *template) signal(node scenario.Node) *signal {
	name := node.Text()
	if sig := t.signalNamed(name); sig != nil {
		return sig
	}
	part, _, _ := strings.Cut(name, ".")
	if s := t.slot(part); (s != nil && s.mayLackNames()) || !node.IsText() || t.incomplete() {
		return nil
	}
	t.excuseMessage(name)
	node.Errorf(t.signalHelp(name), "%s has no event %q", t.name, name)
	return nil
}

// excuseMessage is called for the name of an unknown event. It keeps the message that the name
// mentions from being reported a second time, as one that nobody receives.
func (t *template) excuseMessage(event string) {
	for _, m := range t.world.messages {
		m.heard = m.heard || strings.HasSuffix("."+event, "."+m.Name)
	}
}

// signalHelp says what to write instead of the name of an unknown event.
func (t *template) signalHelp(name string) string {
	part, _, _ := strings.Cut(name, ".")
	m := t.compiler.messages.named(strings.TrimPrefix(name, outsideName+"."))
	if m != nil && part == outsideName {
		return fmt.Sprintf("add \"accepts: [%s]\" to it", m.Name)
	}
	if name == "end" {
		return "no rule runs at the end; the results section can use a gauge's last value and a site's longest_gap"
	}
	var names, ofPart []string
	for full, sig := range t.signals() {
		switch {
		case sig.name == name:
			return fmt.Sprintf("did you mean %q?", full)
		case strings.HasPrefix(full, part+"."):
			ofPart = append(ofPart, full)
		case !sig.standard:
			names = append(names, full)
		}
	}
	if ofPart != nil {
		names = ofPart
	}
	return spelling.Help(name, "events", names)
}
