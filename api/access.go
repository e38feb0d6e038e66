package api

import (
	"net"
	"net/http"
	"net/netip"
	"strings"

	"github.com/simnode/simnode/api/simnodev1/simnodev1connect"
)

// Access configures authentication. The zero value refuses every request except those to public
// paths, such as /healthz and /readyz.
type Access struct {
	// Tokens holds the accepted bearer tokens. It may be nil.
	Tokens *Tokens
	// Certificates grants role Operate to clients whose certificate TLS has verified. Config.TLS
	// must request client certificates.
	Certificates bool
	// Open grants role Operate to a request whose Host header names a loopback host. It is for
	// servers that listen on loopback and have no tokens.
	Open bool
}

// The HTTP paths other than the RPCs.
const (
	pathHealth  = "/healthz"
	pathReady   = "/readyz"
	pathMetrics = "/metrics"
	pathJobs    = "/jobs/"
)

// rules returns the role that each path requires. The entries for pathJobs and pathAssets cover the
// paths below them, except that requiredRole demands Operate for the view's control call.
func rules() map[string]Role {
	return map[string]Role{
		simnodev1connect.ClusterStatusProcedure:  Read,
		simnodev1connect.ClusterNodesProcedure:   Read,
		simnodev1connect.ClusterWatchProcedure:   Read,
		simnodev1connect.ClusterLogsProcedure:    Read,
		simnodev1connect.ClusterResultsProcedure: Read,
		simnodev1connect.ClusterFileProcedure:    Read,
		simnodev1connect.ClusterSubmitProcedure:  Operate,
		simnodev1connect.ClusterPauseProcedure:   Operate,
		simnodev1connect.ClusterResumeProcedure:  Operate,
		simnodev1connect.ClusterStopProcedure:    Operate,
		simnodev1connect.ClusterSetPaceProcedure: Operate,
		simnodev1connect.ClusterSaveProcedure:    Operate,
		simnodev1connect.ClusterDrainProcedure:   Operate,
		simnodev1connect.ClusterSuspendProcedure: Operate,

		simnodev1connect.ClusterArchivesProcedure: Read,

		pathHealth:  Public,
		pathReady:   Public,
		pathMetrics: Read,
		pathJobs:    Read,
		pathPage:    Public,
		pathAssets:  Public,
	}
}

// requiredRole returns the role that a path requires. It returns false for a path without a rule,
// which is treated as not found.
func requiredRole(rules map[string]Role, path string) (Role, bool) {
	switch {
	case isViewControl(path):
		return Operate, true
	case strings.HasPrefix(path, pathJobs):
		path = pathJobs
	case strings.HasPrefix(path, pathAssets):
		path = pathAssets
	}
	role, is := rules[path]
	return role, is
}

// check returns an error unless the request has at least the role need.
func (a Access) check(r *http.Request, need Role) *Error {
	if need == Public {
		return nil
	}
	has, err := a.role(r)
	if err != nil {
		return err
	}
	if has < need {
		return Errorf(Forbidden, "this request requires role %v, but the token has role %v", need, has)
	}
	return nil
}

// role authenticates a request and returns its role. If the server has tokens, an invalid token is
// refused even if a certificate or open access would admit the request.
func (a Access) role(r *http.Request) (Role, *Error) {
	if header := r.Header.Get("Authorization"); header != "" && a.Tokens != nil {
		scheme, text, _ := strings.Cut(header, " ")
		role, ok := a.Tokens.role(text)
		if !ok || !strings.EqualFold(scheme, "Bearer") {
			return 0, Errorf(Unauthenticated, "invalid token; check --token, SIMNODE_TOKEN or the header \"Authorization: Bearer TOKEN\"")
		}
		return role, nil
	}
	if a.Certificates && r.TLS != nil && len(r.TLS.VerifiedChains) > 0 {
		return Operate, nil
	}
	if !a.Open {
		return 0, Errorf(Unauthenticated, "this request requires %s", a.acceptedCredentials())
	}
	if !loopback(r.Host) {
		return 0, Errorf(Forbidden, "this node only serves loopback requests, but the request is for host %q; use 127.0.0.1 or localhost, or start the node with --tokens", clip(r.Host))
	}
	return Operate, nil
}

// acceptedCredentials describes the credentials that the server accepts, for an error message.
func (a Access) acceptedCredentials() string {
	token := "a token: use --token, SIMNODE_TOKEN or the header \"Authorization: Bearer TOKEN\""
	certificate := "a client certificate: use --ca, --cert and --key"
	switch {
	case a.Tokens != nil && a.Certificates:
		return token + "; or " + certificate
	case a.Tokens != nil:
		return token
	case a.Certificates:
		return certificate
	}
	return "a token or a client certificate, but the node has neither tokens nor a CA configured"
}

// loopback reports whether a Host header names a loopback host.
func loopback(host string) bool {
	if h, _, err := net.SplitHostPort(host); err == nil {
		host = h
	}
	host = strings.TrimSuffix(strings.TrimPrefix(host, "["), "]")
	if strings.EqualFold(host, "localhost") {
		return true
	}
	addr, err := netip.ParseAddr(host)
	return err == nil && addr.Zone() == "" && addr.Unmap().IsLoopback()
}

// clip truncates untrusted text for use in a message.
func clip(s string) string {
	const most = 60
	if len(s) <= most {
		return s
	}
	return strings.ToValidUTF8(s[:most], "") + "..."
}
