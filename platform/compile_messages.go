package platform

import (
	"fmt"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
)

// messageTypes reads the section messages, and knows who sends and who receives each type.
type messageTypes struct {
	*compilation
	inboxes     []*Inbox
	sentByParts map[*MessageType]bool
}

// heard implements World.Heard.
func (mt *messageTypes) heard(t *MessageType) bool {
	return slices.ContainsFunc(mt.inboxes, func(in *Inbox) bool { return in.Heard(t) })
}

func (mt *messageTypes) read() {
	for _, e := range mt.source.entries("messages") {
		ValidName(e.Key, e.Value.Key())
		l := &script.Layout{Name: e.Key, Size: unsafe.Offsetof(Message{}.Words), Fields: []script.Field{
			{
				Name:   "sender",
				Doc:    "the platform that created it",
				Type:   platformType(),
				Offset: unsafe.Offsetof(Message{}.Sender),
				Cell:   script.NewCell(platformType()),
			},
			{
				Name:   "sent",
				Doc:    "when it was created",
				Type:   secondsType(),
				Offset: unsafe.Offsetof(Message{}.Sent),
				Held:   script.AsTicks,
			},
		}}
		for _, f := range e.Value.Entries() {
			t := fieldType(f.Value)
			if _, taken := l.Field(f.Key); taken {
				f.Value.Key().Errorf("remove it", "every message has the field %s", f.Key)
			} else if l.Size+8*uintptr(t.Words()) > unsafe.Sizeof(Message{}) {
				f.Value.Key().Errorf("split it",
					"a message can contain at most %d values, and a position counts as 3", messageWords)
			} else if ValidName(f.Key, f.Value.Key()) {
				l.Add(f.Key, t)
				l.Fields[len(l.Fields)-1].Cell = script.NewCell(t)
			}
		}
		l.Size = unsafe.Sizeof(Message{})
		t := &MessageType{Name: e.Key, index: len(mt.world.messages), layout: l, at: e.Value.Key()}
		mt.world.messages = append(mt.world.messages, t)
		mt.names.declare(e.Key, t.at, script.NewFunction(func(call *script.Call) *script.Expr {
			mt.refs.messageCall(call, t)
			mt.noteMaker(t)
			return t.compile(call)
		}))
	}
}

// noteSentByPart notes that a part or an input makes messages of a type, with any values.
func (mt *messageTypes) noteSentByPart(t *MessageType) {
	mt.sentByParts[t] = true
	for _, f := range t.layout.Fields {
		f.Cell.MayHold(&script.Expr{Type: f.Type})
	}
}

// noteMaker notes that the rule or process which is being compiled makes a message.
func (mt *messageTypes) noteMaker(t *MessageType) {
	r := mt.values.compiler.currentRule
	if r != nil && mt.scripts.Guard != script.Unreachable && !slices.Contains(t.makers, r) {
		t.makers = append(t.makers, r)
	}
}

func handleTypeNames() []string {
	return []string{
		platformName, script.Text, sideName, relationName, groupName, templateName, areaName, routeName,
	}
}

// fieldTypeNames lists the types that a field of a message can have, besides units.
func fieldTypeNames() []string {
	names := append([]string{"number", "bool", "position", "time"}, handleTypeNames()...)
	for _, q := range units.Quantities() {
		names = append(names, q.Name)
	}
	return names
}

// fieldType reads the type of a field of a message. The names in further are used only for spelling
// suggestions.
func fieldType(node scenario.Node, further ...string) script.Type {
	word := node.Text()
	for _, q := range units.Quantities() {
		if word == q.Name {
			return script.Type{Kind: script.Number, Dim: q.Dim}
		}
	}
	_, dim, isUnit := units.Read(word)
	switch {
	case word == units.Blank:
		node.Errorf("replace it by the unit that the numbers are in", "%q is a blank for the unit", word)
		return script.Type{}
	case word == "id":
		return platformType()
	case word == "bool":
		return boolType()
	case word == "position":
		return positionType()
	case word == "time":
		return secondsType()
	case slices.Contains(handleTypeNames(), word):
		return script.HandleOf(word)
	case word != "number" && (!isUnit || word == ""):
		node.Errorf(spelling.Help(word, "", append(further, fieldTypeNames()...))+", or a unit",
			"unknown type %q", word)
		return script.Type{}
	}
	return script.Type{Kind: script.Number, Dim: dim}
}

// compile compiles the call that makes a message.
func (t *MessageType) compile(c *script.Call) *script.Expr {
	fields := t.layout.Fields[standardFields:]
	c.Takes(t.Fields()...)
	t.made = append(t.made, c.Place)
	maker := c.Scope().(*scope).template
	t.layout.Fields[0].Cell.MayHold(&script.Expr{Type: platformType(), Source: platformSource(maker.kinds)})
	memory := c.Reserve(int(t.layout.Size / 8))
	var stores []func(*script.Frame)
	isSteady := true
	for _, f := range fields {
		if value := c.Arg(f.Name, f.Type); value.OK() && value.Type == f.Type {
			stores = append(stores, f.Store(memory, value))
			isSteady = isSteady && !value.Drifts()
		}
	}
	return &script.Expr{Type: script.Type{Kind: script.Record, Layout: t.layout}, Steady: isSteady,
		Record: func(f *script.Frame) unsafe.Pointer {
			m := (*Message)(memory(f))
			m.Type = uint64(t.index)
			m.Sender = platformOf(f).ID()
			m.Sent = f.Now
			for _, store := range stores {
				store(f)
			}
			return unsafe.Pointer(m)
		}}
}

func (mt *messageTypes) ofType(t script.Type) *MessageType {
	return firstWith(mt.world.messages, func(m *MessageType) bool {
		return t.Kind == script.Record && (t.Layout == m.layout || slices.Contains(m.bounded, t.Layout))
	})
}

// check reports the messages that nobody receives, and warns of those that nobody sends.
func (mt *messageTypes) check() {
	for _, t := range mt.world.messages {
		t.heard = t.heard || mt.heard(t)
		switch {
		case t.ofParts:
		case t.made != nil && !t.heard:
			t.made[0].Report("give the receiver a radio and a rule such as \"on: radio."+t.Name+"\"",
				"no platform receives the message %s", t.Name)
		case t.made == nil && !mt.sentByParts[t] && (t.heard || !t.at.Included()):
			t.at.Warn(warning.UnusedInput,
				"send it in a rule, or remove it", "no platform sends this message")
		}
	}
}

// named returns a type of message that the scenario declares, or nil.
func (mt *messageTypes) named(name string) *MessageType {
	return firstWith(mt.world.messages, func(t *MessageType) bool { return !t.ofParts && t.Name == name })
}

func (mt *messageTypes) help(got string, names []string) string {
	for _, t := range mt.world.messages {
		if !t.ofParts {
			names = append(names, t.Name)
		}
	}
	if near := spelling.Nearest(got, names); near != "" {
		return fmt.Sprintf("did you mean %q?", near)
	}
	return "declare it under messages"
}
