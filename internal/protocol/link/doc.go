// Package link delivers messages between two processes, in order and exactly once, over a channel
// that may lose, duplicate, reorder or delay frames, or break.
//
// A [Session] is one end of a link. It is pure: it uses no goroutine, clock, random number or
// socket, and equal calls produce equal frames. DESIGN.md lists the guarantees and describes the
// protocol.
//
// # Terms
//
//   - session: one end of a link; unrelated to package session
//   - hello: the message by which the two ends identify each other
package link
