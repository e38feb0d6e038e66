// Package client is part of the engine, and is not meant for use outside simnode.
// Its API may change in any release.
//
// It runs simnode's Jobs on Kubernetes: it applies a release, follows it, stops it and
// fetches its results.
//
// The image has no shell and no tar, and the store may be a claim or an object store that only pods
// can reach. Files are therefore transferred through a short-lived pod, which is derived from the
// Job's template and runs SendResults or ReceiveFile.
//
// Every program with simnode's command line links this package. It therefore sends plain JSON over
// client-go's REST client: the typed clientset and discovery would add all of Kubernetes' API
// groups to the executable.
package client

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/usage"
)

// Options selects a cluster. All fields are optional.
type Options struct {
	// Kubeconfig is a file; the default is the files in KUBECONFIG, or else ~/.kube/config.
	Kubeconfig string
	// Context and Namespace default to the kubeconfig's current ones.
	Context, Namespace string
	// Notify receives lines for the user: pod states, progress and the server's warnings. The lines
	// are not escaped for a terminal, and Notify may be called concurrently.
	Notify func(line string)
}

// Client talks to one namespace of a cluster. Errors that the user can fix, such as a missing
// permission, are usage errors.
type Client struct {
	// Namespace is the namespace of the releases.
	Namespace string
	// Kubectl is the command that reaches this cluster, for messages. The default is "kubectl".
	Kubectl string

	config *rest.Config
	rest   *rest.RESTClient
	notify func(string)
	// kubeconfigUser is the name of the context's user, which the cluster may know by another.
	kubeconfigUser string
	// poll is the minimum interval between two polls in await.
	poll time.Duration
	// outageTimeout is how long await tolerates an unreachable server.
	outageTimeout time.Duration
	// requestTimeout limits every request except streams. The time to log in does not count.
	requestTimeout time.Duration
	// silence is how long a login or a log may be silent before the client looks into it.
	silence time.Duration
}

// UnreachableError is returned if the API server does not respond, or cannot serve requests now.
type UnreachableError struct {
	Server string
	Err    error
}

func (e *UnreachableError) Error() string {
	return fmt.Sprintf("cannot reach the Kubernetes API server at %s: %v; check the network, --kubeconfig and --context", e.Server, e.Err)
}

// Open reads the kubeconfig as kubectl does, but never falls back to a default address. It does not
// connect.
func Open(o Options) (*Client, error) {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = o.Kubeconfig
	rules.MigrationRules = nil
	rules.WarnIfAllMissing = false
	merged, err := rules.Load()
	if err != nil {
		return nil, usage.Errorf("reading the kubeconfig: %w", err)
	}
	overrides := &clientcmd.ConfigOverrides{}
	overrides.Context.Namespace = o.Namespace
	chosen := clientcmd.NewNonInteractiveClientConfig(*merged, o.Context, overrides, rules)
	config, err := chosen.ClientConfig()
	if clientcmd.IsEmptyConfig(err) || (err == nil && config.Host == "") {
		return nil, usage.Errorf("no Kubernetes cluster is selected in %s: pass --kubeconfig or --context, or set KUBECONFIG",
			strings.Join(rules.GetLoadingPrecedence(), ", "))
	}
	c := &Client{notify: o.Notify, poll: 500 * time.Millisecond, outageTimeout: 2 * time.Minute, requestTimeout: 30 * time.Second, silence: 5 * time.Second}
	if context := merged.Contexts[cmp.Or(o.Context, merged.CurrentContext)]; context != nil {
		c.kubeconfigUser = context.AuthInfo
	}
	if c.notify == nil {
		c.notify = func(string) {}
	}
	if err == nil {
		c.Namespace, _, err = chosen.Namespace()
	}
	if err == nil {
		c.config = dynamic.ConfigFor(config)
		c.config.UserAgent = "simnode"
		c.config.QPS = -1
		c.config.WarningHandler = warnings{newOnce(c.notify)}
		c.rest, err = c.restClient()
	}
	if err != nil {
		return nil, usage.Errorf("the kubeconfig cannot be used: %w", err)
	}
	return c, checkName("namespace", c.Namespace)
}

// Close closes idle connections.
func (c *Client) Close() { utilnet.CloseIdleConnectionsFor(c.rest.Client.Transport) }

type warnings struct{ *once }

// HandleWarningHeader implements rest.WarningHandler.
func (w warnings) HandleWarningHeader(_ int, _, text string) { w.say(text, "warning: "+text) }

// checkName accepts only DNS labels, so that nothing else gets into paths and label selectors.
func checkName(what, name string) error {
	if len(validation.IsDNS1123Label(name)) > 0 {
		return usage.Errorf("invalid %s %q: use up to 63 lower-case letters, digits and dashes", what, name)
	}
	return nil
}

// A resource is a kind of object, as the API's paths name it.
type resource struct{ apiVersion, plural string }

func jobs() resource { return resource{"batch/v1", "jobs"} }
func pods() resource { return resource{"v1", "pods"} }

// request starts a request for a resource. path is empty, a name, or a name and a subresource.
func (c *Client) request(verb string, r resource, path ...string) *rest.Request {
	root := "/api"
	if strings.Contains(r.apiVersion, "/") {
		root = "/apis"
	}
	return c.rest.Verb(verb).AbsPath(append([]string{root, r.apiVersion, "namespaces", c.Namespace, r.plural}, path...)...)
}

// do sends a request with body as JSON, and decodes the response into answer. Both may be nil.
func (c *Client) do(ctx context.Context, r *rest.Request, body, answer any) error {
	if body != nil {
		data, err := json.Marshal(body)
		if err != nil {
			return err
		}
		r.Body(data)
	}
	result := r.Param(timeoutParam, c.requestTimeout.String()).Do(ctx)
	if err := result.Error(); err != nil {
		return c.classify(ctx, err)
	}
	if answer != nil {
		data, _ := result.Raw()
		if err := json.Unmarshal(data, answer); err != nil {
			return &UnreachableError{c.config.Host, fmt.Errorf("the response is not from Kubernetes: %w", err)}
		}
	}
	return nil
}

func (c *Client) get(ctx context.Context, r resource, name string, answer any) error {
	return c.do(ctx, c.request("GET", r, name), nil, answer)
}

// patch changes the given fields of an object.
func (c *Client) patch(ctx context.Context, r resource, name string, fields map[string]any) error {
	request := c.request("PATCH", r, name).SetHeader("Content-Type", string(types.MergePatchType)).Param("fieldManager", fieldManager)
	return c.do(ctx, request, fields, nil)
}

// patchJob changes fields of a Job's spec.
func (c *Client) patchJob(ctx context.Context, name string, spec map[string]any) error {
	return c.patch(ctx, jobs(), name, map[string]any{"spec": spec})
}

// classify converts a request's error into an UnreachableError or a usage error.
func (c *Client) classify(ctx context.Context, err error) error {
	refusal, answered := errors.AsType[*apierrors.StatusError](err)
	login, noCredentials := errors.AsType[*loginError](err)
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case noCredentials:
		return usage.Wrap(login)
	case apierrors.IsUnauthorized(err) || refusesCertificate(err):
		return usage.Errorf("%s does not accept the kubeconfig's credentials: log in again, or choose another --context", c.config.Host)
	case !answered || refusal.ErrStatus.Code >= 500 || apierrors.IsTooManyRequests(err):
		if u, ok := errors.AsType[*url.Error](err); ok {
			err = u.Err
		}
		return &UnreachableError{c.config.Host, err}
	case apierrors.IsForbidden(err):
		return usage.Errorf("%w; ask the cluster's administrator, or choose another --namespace", err)
	}
	return usage.Wrap(err)
}

// await polls look until it reports done or fails. It tolerates short outages of the server, and of
// whatever renews the credentials.
func (c *Client) await(ctx context.Context, look func() (done bool, err error)) error {
	var lost time.Time
	for {
		began := time.Now()
		done, err := look()
		outage := ""
		if errors.As(err, new(*UnreachableError)) {
			outage = "the API server is not responding"
		} else if errors.As(err, new(*loginError)) {
			outage = "the login cannot be renewed"
		}
		switch {
		case done || outage == "":
			if done || err != nil {
				return err
			}
			lost = time.Time{}
		case lost.IsZero():
			lost = began
			c.notify(fmt.Sprintf("%s; retrying for %v", outage, c.outageTimeout))
		case time.Since(lost) > c.outageTimeout:
			return err
		}
		// Poll large jobs and busy servers less often.
		if err := wait.Sleep(ctx, c.poll+min(4*time.Since(began), 10*c.poll)); err != nil {
			return err
		}
	}
}
