//go:build !nocloud

package archive

import (
	"context"
	"net/http"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"
)

// azurePipeline sends requests through azcore's pipeline. The pipeline caches the identity's token,
// renews the token before it expires or after a 401 response, and answers challenges for further
// claims.
type azurePipeline struct{ runtime.Pipeline }

// newAzurePipeline returns a pipeline that ends in client.send. identity may be nil.
func newAzurePipeline(client *rest, identity azcore.TokenCredential) azurePipeline {
	options := &policy.ClientOptions{Transport: azureTransport{client}}
	// Retries belong to cloudBucket. A pause within the pipeline would count as a stall.
	options.Retry.MaxRetries = -1
	options.Telemetry.Disabled = true
	if identity != nil {
		options.PerRetryPolicies = []policy.Policy{tokenPolicy(identity)}
	}
	return azurePipeline{runtime.NewPipeline("simnode", "", runtime.PipelineOptions{}, options)}
}

func tokenPolicy(identity azcore.TokenCredential) policy.Policy {
	scopes := []string{"https://storage.azure.com/.default"}
	renew := func(_ *policy.Request, _ *http.Response, authorize func(policy.TokenRequestOptions) error) error {
		return authorize(policy.TokenRequestOptions{Scopes: scopes})
	}
	return runtime.NewBearerTokenPolicy(azureIdentity{identity}, scopes, &policy.BearerTokenOptions{
		AuthorizationHandler: policy.AuthorizationHandler{OnChallenge: renew},
	})
}

// RoundTrip implements http.RoundTripper.
func (p azurePipeline) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Body = nil // azcore would copy the body, and so hide the upload's progress from the watch
	request, err := runtime.NewRequestFromRequest(r)
	if err != nil {
		return nil, err
	}
	runtime.SkipBodyDownload(request)
	return p.Do(request)
}

// azureTransport is the last stage of the pipeline. It gives each attempt its own reader of the
// request body.
type azureTransport struct{ client *rest }

func (t azureTransport) Do(r *http.Request) (_ *http.Response, err error) {
	r = r.Clone(r.Context())
	if r.GetBody != nil {
		if r.Body, err = r.GetBody(); err != nil {
			return nil, err
		}
	}
	return t.client.send(r)
}

// azureIdentity marks the errors of an identity as a credentialsError.
type azureIdentity struct{ azcore.TokenCredential }

func (i azureIdentity) GetToken(
	ctx context.Context, o policy.TokenRequestOptions,
) (azcore.AccessToken, error) {
	token, err := i.TokenCredential.GetToken(ctx, o)
	if err != nil {
		return token, credentialsError{err}
	}
	return token, nil
}
