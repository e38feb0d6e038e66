package control

import "github.com/simnode/simnode/sim"

// Saving is the part of an Agenda that concerns checkpoints.
//
// Cut, Parcel and Frozen hold one beside their Agenda. This package fills in both when it creates
// or parses a message. If a caller then changes a field of the Saving, or sets one in a message of
// its own, that value takes the place of the Agenda's.
//
// Deprecated: Use [Agenda].
type Saving struct {
	// Save is Agenda.Save.
	Save uint64
	// Last is Agenda.Last.
	Last uint64
}

func (a Agenda) saving() Saving { return Saving{a.Save, a.Last} }

// override returns a, with Save and Last each taken from s if it differs between s and initial.
// Preferring s whenever it is not zero would undo a caller's changes to the Agenda of a parsed
// message.
func (a Agenda) override(s, initial Saving) Agenda {
	if s.Save != initial.Save {
		a.Save = s.Save
	}
	if s.Last != initial.Last {
		a.Last = s.Last
	}
	return a
}

func newCut(h Header, number uint64, at sim.Time, a Agenda) *Cut {
	s := a.saving()
	return &Cut{Header: h, Number: number, At: at, Agenda: a, Saving: s, initial: s}
}

func newParcel(h Header, number uint64, at sim.Time, a Agenda, data []byte) *Parcel {
	s := a.saving()
	return &Parcel{Header: h, Number: number, At: at, Agenda: a, Data: data, Saving: s, initial: s}
}

// withSaving fills in CutSaving from CutAgenda, and returns m.
func (m *Frozen) withSaving() *Frozen {
	m.CutSaving = m.CutAgenda.saving()
	m.initial = m.CutSaving
	return m
}

// This package reads a message's agenda only through these methods.

func (m *Cut) agenda() Agenda    { return m.Agenda.override(m.Saving, m.initial) }
func (m *Parcel) agenda() Agenda { return m.Agenda.override(m.Saving, m.initial) }
func (m *Frozen) agenda() Agenda { return m.CutAgenda.override(m.CutSaving, m.initial) }
