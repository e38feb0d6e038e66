package sim

import "reflect"

// undoContext implements undo.Context.
type undoContext struct{ context *Context }

func (u undoContext) StateType(kind int) reflect.Type {
	return u.context.shared.prog.Kinds[kind].codec.Type
}

func (u undoContext) Redirect(engine any) {
	u.context.eng, u.context.shared.engine = engine.(Engine), engine.(TileEngine)
}

func (u undoContext) Forget() {
	s := u.context.shared
	s.markedAt, s.removed, s.hasReserved = -1, 0, false
	u.context.Seal()
}
