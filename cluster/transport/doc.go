// Package transport carries all traffic between nodes over one TCP port per node: links for
// messages ([Mesh]), and plain streams for other packages ([Transport.Layer]).
//
// With a TLS configuration, both sides of every connection are authenticated. Without one, any
// process that can connect is trusted. DESIGN.md lists the guarantees and describes how links use
// connections.
//
// This package is part of the engine. Its API is kept compatible, but is not recommended for use
// outside simnode.
package transport
