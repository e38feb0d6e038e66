//go:build !linux

package peeruser

import (
	"errors"
	"net"
	"net/netip"
)

func isListed(netip.AddrPort) bool { return false }

func userOfUnix(*net.UnixConn) (uint32, error) { return 0, errors.ErrUnsupported }

func userOfTCP(_, _ netip.AddrPort) (uint32, error) { return 0, errors.ErrUnsupported }

func userOfUDP(_, _ netip.AddrPort) (uint32, error) { return 0, errors.ErrUnsupported }
