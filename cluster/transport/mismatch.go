package transport

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"

	"github.com/simnode/simnode/internal/base/oserror"
)

// When only one of two nodes uses TLS, the listening side recognizes the dialler's first bytes and
// refuses in plain text, so that both can log the cause.

const (
	// tlsMagic starts a TLS handshake record.
	tlsMagic = "\x16\x03"
	// maxGreeting is the maximum number of bytes drained from a refused connection.
	maxGreeting = 16 << 10
	tlsAdvice   = "set --ca, --cert and --key on all nodes or on none"
)

var (
	errPeerPlain = errors.New("this node uses TLS but the other node does not; " + tlsAdvice)
	errPeerTLS   = errors.New("the other node uses TLS but this node does not; " + tlsAdvice)
)

// handshakeError explains a failed TLS handshake.
func handshakeError(err error) error {
	if header, ok := errors.AsType[tls.RecordHeaderError](err); ok && bytes.HasPrefix(header.RecordHeader[:], []byte(preambleMagic)) {
		return errPeerPlain
	}
	if _, ok := errors.AsType[x509.UnknownAuthorityError](err); ok {
		return fmt.Errorf("TLS: the other node's certificate is from a different CA; all nodes need the same --ca: %w", err)
	}
	return fmt.Errorf("TLS: %w", err)
}

// refuseMismatch answers the dialling side if err says that only one side uses TLS. The answer
// reveals nothing but the protocol version.
func (t *Transport) refuseMismatch(raw net.Conn, err error) {
	a := answer{version: t.o.Self.Version}
	switch {
	case errors.Is(err, errPeerPlain):
		a.refused = "it requires TLS; " + tlsAdvice
	case errors.Is(err, errPeerTLS):
		a.refused = "it does not use TLS; " + tlsAdvice
	default:
		return
	}
	if _, err := raw.Write(a.append(nil)); err == nil {
		// Closing with unread input resets the connection, which may lose the answer. The
		// handshake's deadline still applies.
		_, _ = io.CopyN(io.Discard, raw, maxGreeting)
	}
}

// explainHangUp adds a hint if the listening side closed the connection without a response, as
// older releases do on a TLS mismatch.
func explainHangUp(err error) error {
	if errors.Is(err, io.EOF) || oserror.IsReset(err) {
		return fmt.Errorf("%w (the other node may be stopping, or only one of the two uses TLS)", err)
	}
	return err
}
