// Package transport is part of the engine, and is not meant for use outside simnode.
// Its API may change in any release.
//
// It carries all traffic between nodes over one TCP port per node: links for
// messages ([Mesh]), and plain streams for other packages ([Transport.Layer]).
//
// With a TLS configuration, both sides of every connection are authenticated. Without one, any
// process that can connect is trusted. DESIGN.md lists the guarantees and describes how links use
// connections.
//
// # Terms
//
//   - Mesh: a node's links to all other nodes
//   - layer: a listener for one kind of stream; unrelated to tiles
//   - stream: a plain connection on the shared port
//   - preamble: the first bytes in each direction of a connection, which identify the protocol and
//     the sender
package transport
