//go:build !linux

package transport

import "net"

const abstractSockets = false

func peerIsTrusted(net.Conn) bool { return false }
