package hla

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"github.com/simnode/simnode/cli/internal/feed"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpro"
	"github.com/simnode/simnode/cli/internal/gateway/hla/rti"
	"github.com/simnode/simnode/cluster/certs"
	"github.com/simnode/simnode/internal/formats/secret"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// The ports of the standard.
const plainPort, tlsPort = "15164", "15165"

// port is where federates connect.
type port struct {
	listener net.Listener
	secure   bool
	silence  time.Duration
	// hideRetractions is the option of that name for the RTI behind the port.
	hideRetractions bool
}

// splitSpec is feed.SplitSpec for a specification that may leave its address out.
func splitSpec(spec string) (string, *feed.Options, error) {
	switch first, _, _ := strings.Cut(spec, ","); {
	case spec == "":
		spec = ":"
	case strings.Contains(first, "="):
		spec = ":," + spec
	}
	address, o, err := feed.SplitSpec(spec)
	return address, o, usage.Wrap(err)
}

// listen opens a port. The caller must have read its own options, since others are refused.
func listen(address string, o *feed.Options, insecure bool) (*port, error) {
	p := &port{silence: time.Duration(o.Duration("silence", sim.Millisecond))}
	p.hideRetractions = o.Word("retraction_handles", "yes", "no") == "no"
	public := o.Word("public", "yes", "no") == "yes"
	config, err := loadTLS(o.Path("cert"), o.Path("key"), o.Path("ca"))
	if err = cmp.Or(o.Err(), err); err != nil {
		return nil, usage.Wrap(err)
	}
	p.secure = config != nil
	if address, err = completeAddress(address, p.secure, insecure); err != nil {
		return nil, usage.Wrap(err)
	}
	at, _ := netip.ParseAddrPort(address) // a name is not loopback
	asksForCertificates := p.secure && config.ClientCAs != nil
	open := feed.ListenForUser
	if public || asksForCertificates || !at.Addr().IsLoopback() {
		open = net.Listen
	}
	p.listener, err = open("tcp", address)
	if errors.As(err, new(*net.OpError)) {
		return nil, usage.Errorf("%w: choose another address, or port 0 for a free one", err)
	}
	if err != nil {
		return nil, usage.Wrap(err)
	}
	if p.secure {
		p.listener = tls.NewListener(p.listener, config)
	}
	return p, nil
}

// completeAddress turns HOST:PORT, or either of them, into an address that is safe to listen on.
func completeAddress(text string, secure, insecure bool) (string, error) {
	host, number, err := net.SplitHostPort(text)
	if err != nil && strings.Trim(text, "0123456789") == "" {
		number = text
	} else if err != nil {
		host = strings.Trim(text, "[]")
	}
	if secure {
		number = cmp.Or(number, tlsPort)
	}
	number = cmp.Or(number, plainPort)
	if host == "" || host == "localhost" {
		host = "127.0.0.1"
	}
	if _, err := strconv.ParseUint(number, 10, 16); err != nil || strings.Contains(host, "/") {
		return "", errors.New("expected HOST:PORT, such as 127.0.0.1:" + plainPort)
	}
	if ip, _ := netip.ParseAddr(host); !ip.IsLoopback() && !secure && !insecure {
		return "", fmt.Errorf("%s is not a loopback address, so anyone who can reach it could join: "+
			"add cert=FILE,key=FILE,ca=FILE for TLS, or --insecure on a network that you trust", host)
	}
	return net.JoinHostPort(host, number), nil
}

// loadTLS returns nil if no file is named.
func loadTLS(cert, key, ca string) (*tls.Config, error) {
	if cert+key+ca == "" {
		return nil, nil
	}
	if cert == "" || key == "" {
		return nil, errors.New("TLS needs both cert=FILE and key=FILE: create them with simnode certs")
	}
	pair, err := certs.LoadPair(cert, key)
	if err != nil {
		return nil, fmt.Errorf("cert=%s,key=%s: %w", cert, key, err)
	}
	config := &tls.Config{Certificates: []tls.Certificate{pair}, MinVersion: tls.VersionTLS12}
	if ca == "" {
		return config, nil
	}
	text, err := secret.ReadFile(ca)
	if err != nil {
		return nil, fmt.Errorf("ca: %w", err)
	}
	config.ClientAuth = tls.RequireAndVerifyClientCert
	config.ClientCAs = x509.NewCertPool()
	if !config.ClientCAs.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("ca=%s: expected a file of PEM certificates", ca)
	}
	return config, nil
}

// Address returns the host and port on which it listens.
func (p *port) Address() string { return p.listener.Addr().String() }

// Close stops listening.
func (p *port) Close() { _ = p.listener.Close() } // serving may have closed it

func (p *port) serve(ctx context.Context, s fedpro.Service, notify func(string)) error {
	return fedpro.Serve(ctx, p.listener, s, fedpro.Options{Silence: p.silence, Notify: notify})
}

// Server is an RTI without a run.
type Server struct {
	*port
	rti    *rti.RTI
	notify func(string)
}

// OpenRTI listens on [ADDRESS][,OPTION=VALUE...].
func OpenRTI(spec string, insecure bool) (*Server, error) {
	address, o, err := splitSpec(spec)
	if err != nil {
		return nil, err
	}
	s := new(Server)
	if s.port, err = listen(address, o, insecure); err != nil {
		return nil, err
	}
	s.rti = rti.New(rti.Options{
		Notify:          func(text string) { s.notify(text) },
		HideRetractions: s.hideRetractions,
	})
	return s, nil
}

// Serve serves federates until ctx is done. It may be called once.
func (s *Server) Serve(ctx context.Context, notify func(string)) error {
	defer s.Close()
	s.notify = notify
	return s.serve(ctx, s.rti, notify)
}

// Status lists the federations by name.
func (s *Server) Status() []rti.Federation { return s.rti.Status() }
