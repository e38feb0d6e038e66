package sim

import "reflect"

// StateType returns the type of the kind's states.
func (k *KindInfo) StateType() reflect.Type { return k.codec.Type }

// Redirect sends the actions of handlers to another engine, such as one that can undo them.
func (c *Context) Redirect(e Engine) {
	c.eng = e
	c.shared.engine = e
}

// ForgetUndone drops what the context has noted during events that the engine has undone.
func (c *Context) ForgetUndone() {
	s := c.shared
	s.markedAt = -1
	s.removed = 0
	s.hasReserved = false
	c.Seal()
}
