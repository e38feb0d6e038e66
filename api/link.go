package api

import (
	"crypto/rand"
	"io"
	"net"
	"net/http"
	"net/netip"

	"github.com/simnode/simnode/internal/base/peeruser"
	"github.com/simnode/simnode/internal/formats/secret"
)

// Link holds the tokens for the address that one server on loopback prints. They end with that
// server, unlike the user's token, which is never printed.
type Link struct {
	// Own admits only the processes of the user and of root, so others gain nothing by reading it.
	Own string
	// Shared admits whoever has it. It equals Own on a system that does not tell a peer's user.
	Shared string
}

// NewLink returns new tokens.
func NewLink() Link {
	l := Link{Own: rand.Text(), Shared: rand.Text()}
	if !peeruser.IsKnowable() {
		l.Own = l.Shared
	}
	return l
}

// TokenFor returns the token to print to w. It is Shared only if w can be kept from other users,
// and then the user may hand it on.
func (l Link) TokenFor(w io.Writer) string {
	if secret.Conceal(w) {
		return l.Shared
	}
	return l.Own
}

// checkOwnProcess returns an error unless a request is known to come from the user.
func checkOwnProcess(r *http.Request) *Error {
	local, _ := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	remote, err := netip.ParseAddrPort(r.RemoteAddr)
	if err == nil {
		err = peeruser.CheckTCP(local.AddrPort(), remote)
	}
	if err == nil {
		return nil
	}
	return Errorf(Forbidden, "this connection is refused: %v. Its token was printed where others could read it, "+
		"so it admits only the user who has started the server; for an address to hand on, "+
		"start the server with its output on a terminal or in a file", err)
}
