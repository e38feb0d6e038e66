package api

import (
	"crypto/subtle"
	"crypto/x509"
	"fmt"
	"net/http"
	"strings"

	"github.com/simnode/simnode/api/simnodev1/simnodev1connect"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/protocol/control"
)

// Access configures authentication. The zero value refuses every request except those to public
// paths, such as /healthz and /readyz.
type Access struct {
	// Tokens holds the accepted bearer tokens. It may be nil.
	Tokens *Tokens
	// Certificates grants role Operate to clients whose certificate TLS has verified. Config.TLS
	// must request client certificates.
	Certificates bool
	// UserToken, unless empty, grants role Admin. It is the token of the user who has started the
	// server, which that user's clients send by default.
	UserToken string
	// Link also grants role Admin, unless it is zero.
	Link Link
}

// The HTTP paths other than the RPCs.
const (
	pathHealth  = "/healthz"
	pathReady   = "/readyz"
	pathMetrics = "/metrics"
	pathJobs    = "/jobs/"
)

// rules returns the role that each path requires. The entries for pathJobs and pathAssets cover the
// paths below them, except that requiredRole demands Operate for the view's control call, the
// calls of participants and tables.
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

		simnodev1connect.TeamDeleteProcedure:        Operate,
		simnodev1connect.TeamLimitsProcedure:        Read,
		simnodev1connect.TeamSetLimitsProcedure:     Admin,
		simnodev1connect.TeamSetOwnersOnlyProcedure: Admin,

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
	case isViewControl(path), isJobCall(path, exchangeCall), isJobCall(path, relayCall), isTable(path):
		return Operate, true
	case strings.HasPrefix(path, pathJobs):
		path = pathJobs
	case strings.HasPrefix(path, pathAssets):
		path = pathAssets
	case strings.HasPrefix(path, pathEdit):
		path = pathEdit
	}
	role, is := rules[path]
	return role, is
}

// check returns the sender of a request, or an error unless it has at least the role need.
func (a Access) check(r *http.Request, need Role) (caller, *Error) {
	if need == Public {
		return caller{}, nil
	}
	c, err := a.authenticate(r)
	c.address = r.RemoteAddr
	switch {
	case err != nil || c.role >= need:
	case need == Admin:
		err = Errorf(Forbidden, "this request requires a token with role admin, but you have role %v; %s",
			c.role, a.adviceOnAdmin())
	default:
		err = Errorf(Forbidden, "this request requires role %v, but the token has role %v", need, c.role)
	}
	return c, err
}

// authenticate returns the sender of a request. If the server has tokens, an invalid token is
// refused even if a certificate would admit the request.
func (a Access) authenticate(r *http.Request) (caller, *Error) {
	scheme, text, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	bearer := strings.EqualFold(scheme, "Bearer")
	presents := func(token string) bool {
		return bearer && token != "" && subtle.ConstantTimeCompare([]byte(text), []byte(token)) == 1
	}
	switch {
	case presents(a.UserToken):
		return caller{role: Admin, proof: "the user's token"}, nil
	case presents(a.Link.Shared):
		return caller{role: Admin, proof: "the printed address"}, nil
	case presents(a.Link.Own):
		if err := checkOwnProcess(r); err != nil {
			return caller{}, err
		}
		return caller{role: Admin, proof: "the printed address"}, nil
	}
	if t, ok := a.Tokens.find(text); ok && bearer {
		return caller{role: t.role, name: t.name, proof: fmt.Sprintf("token on line %d", t.line)}, nil
	}
	certified := a.Certificates && r.TLS != nil && len(r.TLS.VerifiedChains) > 0
	switch {
	case scheme != "" && (a.Tokens != nil || (a.UserToken != "" && !certified)):
		return caller{}, Errorf(Unauthenticated, "invalid token; check --token, SIMNODE_TOKEN or the header \"Authorization: Bearer TOKEN\"")
	case certified:
		return caller{role: Operate, name: certificateName(r.TLS.VerifiedChains[0]), proof: "certificate"}, nil
	}
	return caller{}, Errorf(Unauthenticated, "this request requires %s", a.acceptedCredentials())
}

// certificateName returns the common name of the first certificate of a chain, or "" if that
// cannot be the name of a user.
func certificateName(chain []*x509.Certificate) string {
	if len(chain) == 0 || !validName(chain[0].Subject.CommonName) {
		return ""
	}
	return chain[0].Subject.CommonName
}

func validName(name string) bool {
	return name != "" && len(name) <= control.MaxUser && printable(name)
}

// acceptedCredentials describes the credentials that the server accepts, for an error message.
func (a Access) acceptedCredentials() string {
	token := "a token: use --token, SIMNODE_TOKEN or the header \"Authorization: Bearer TOKEN\""
	certificate := "a client certificate: use --ca, --cert and --key"
	if a.UserToken != "" {
		token = "the token of the user who has started this server, or the one in the address that it printed: " +
			"pass that whole address to --cluster, or a token in --token, SIMNODE_TOKEN or the header \"Authorization: Bearer TOKEN\""
	}
	takesToken := a.Tokens != nil || a.UserToken != ""
	switch {
	case takesToken && a.Certificates:
		return token + "; or " + certificate
	case takesToken:
		return token
	case a.Certificates:
		return certificate
	}
	return "a token or a client certificate, but the node has neither tokens nor a CA configured"
}

// clip truncates untrusted text for use in a message.
func clip(s string) string {
	const most = 60
	return flaw.Clip(s, most)
}
