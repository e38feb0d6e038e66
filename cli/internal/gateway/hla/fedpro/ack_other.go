//go:build !linux

package fedpro

// acknowledge needs TCP_QUICKACK, which only Linux has.
func (c *conn) acknowledge() {}
