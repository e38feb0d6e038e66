package platform

import (
	"unsafe"

	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
)

// declaredType reads the name of a message, or any type that a field of a message can have.
func (vc *valueCompiler) declaredType(node scenario.Node) script.Type {
	if m := vc.compiler.messages.named(node.Text()); m != nil {
		vc.refs.value(node, analysis.MessageKind.Named(m.Name))
		m.heard = true // it may be only a record, which nobody sends
		return script.Type{Kind: script.Record, Layout: m.layout}
	}
	return fieldType(node, namesOf(vc.world.messages, func(m *MessageType) string { return m.Name })...)
}

// blankMessage compiles {message: NAME}: one whose fields are zero.
func (vc *valueCompiler) blankMessage(node scenario.Node) *script.Expr {
	node.Known("message")
	t := vc.declaredType(node.Get("message"))
	if m := vc.compiler.messages.ofType(t); m != nil {
		blank := &Message{Type: uint64(m.index)}
		return &script.Expr{Type: t, Steady: true, Record: func(*script.Frame) unsafe.Pointer {
			return unsafe.Pointer(blank)
		}}
	} else if t.Kind != script.Invalid {
		node.Errorf("give the variable an initial value", "%v is not a message", t)
	}
	return script.Failed()
}

// readList reads the declaration of a list, and compiles its first value.
func (vc *valueCompiler) readList(node scenario.Node, in *scope) (*script.ListVariable, *script.Expr) {
	get := node.Get
	node.Known(keyNames(listKeys())...)
	element := vc.declaredType(get("list"))
	if !get("max").Exists() {
		node.Errorf("add \"max: 1000\"; only the actual elements use memory", "a list needs a maximum length")
	}
	if element.Kind == script.Invalid || !get("max").Exists() {
		return nil, script.Failed()
	}
	l := &script.ListVariable{At: vc.scripts.Start(source(node.Key())),
		Max: whole(get("max"), vc.number(`min:"0" max:"100000"`, get("max"), plainType()))}
	for _, node := range get("by").Items() {
		key := vc.scripts.Steady(source(node),
			&scope{compiler: vc.compiler, at: node, element: element}, script.Want{})
		if key.OK() && key.Type.Kind != script.Number {
			node.Errorf("write, for example, it.priority, or 0 if it.urgent else 1",
				"expected a number, not %v", key.Type)
		}
		l.Order = append(l.Order, key)
	}
	return l, vc.listValue(get("values"), in, script.ListOf(element))
}

// listValue compiles the elements of a list.
func (vc *valueCompiler) listValue(node scenario.Node, in *scope, t script.Type) *script.Expr {
	element, _ := t.Element()
	var values []*script.Expr
	for _, item := range node.Items() {
		values = append(values, vc.textOrExpression(item, in, element))
	}
	return vc.scripts.NewList(t, values)
}
