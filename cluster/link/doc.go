// Package link delivers messages between two processes, in order and exactly once, over a channel
// that may lose, duplicate, reorder or delay frames, or break.
//
// A [Session] is one end of a link. It is pure: it uses no goroutine, clock, random number or
// socket, and equal calls produce equal frames. DESIGN.md lists the guarantees and describes the
// protocol.
//
// This package is part of the engine. Its API is kept compatible, but is not recommended for use
// outside simnode.
package link
