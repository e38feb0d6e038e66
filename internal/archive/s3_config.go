//go:build !nocloud

package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/ratelimit"
	"github.com/aws/aws-sdk-go-v2/aws/retry"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/credentials/stscreds"
	"github.com/aws/aws-sdk-go-v2/service/sts"
	"github.com/aws/smithy-go/logging"
)

// loadAWSConfig returns the settings of a query, the environment and the files in ~/.aws.
func loadAWSConfig(ctx context.Context, query url.Values) (aws.Config, error) {
	anonymous, err := takeSwitch(query, "anonymous", false)
	if err != nil {
		return aws.Config{}, err
	}
	if anonymous && query.Has("role") {
		return aws.Config{}, errors.New("role needs credentials: remove it or anonymous from the URL")
	}
	options := []func(*config.LoadOptions) error{
		config.WithLogger(logging.Nop{}), // the client for the machine's role would print warnings
		config.WithRegion(query.Get("region")),
		config.WithSharedConfigProfile(query.Get("profile")),
	}
	if anonymous {
		options = append(options, config.WithCredentialsProvider(aws.AnonymousCredentials{}))
	}
	fips, badFIPS := takeSwitch(query, "fips", false)
	dualStack, badDualStack := takeSwitch(query, "dualstack", false)
	if err := cmp.Or(badFIPS, badDualStack); err != nil {
		return aws.Config{}, err
	}
	if fips {
		options = append(options, config.WithUseFIPSEndpoint(aws.FIPSEndpointStateEnabled))
	}
	if dualStack {
		options = append(options, config.WithUseDualStackEndpoint(aws.DualStackEndpointStateEnabled))
	}
	cfg, err := config.LoadDefaultConfig(ctx, options...)
	if err != nil {
		return cfg, err
	}
	cfg.Credentials, err = roleCredentials(cfg, query)
	return cfg, err
}

// roleCredentials returns the credentials of the role in a query, or else those of cfg.
func roleCredentials(cfg aws.Config, query url.Values) (aws.CredentialsProvider, error) {
	role := query.Get("role")
	session := query.Get("role_session_name")
	externalID := query.Get("role_external_id")
	tokenFile := query.Get("web_identity_token_file")
	duration, err := time.ParseDuration(query.Get("role_duration"))
	hasDetails := session+externalID+tokenFile != "" || query.Has("role_duration")
	switch {
	case !query.Has("role") && !hasDetails:
		return cfg.Credentials, nil
	case !strings.HasPrefix(role, "arn:"):
		return nil, fmt.Errorf("role is %q: expected an ARN such as arn:aws:iam::ACCOUNT:role/NAME", role)
	case err != nil && query.Has("role_duration"):
		return nil, fmt.Errorf("role_duration is %q: expected a duration such as 1h",
			query.Get("role_duration"))
	case tokenFile != "" && externalID != "":
		return nil, errors.New("role_external_id cannot be used with web_identity_token_file")
	case cfg.Region == "":
		return nil, badRegion("")
	}
	client := sts.NewFromConfig(cfg)
	if tokenFile != "" {
		token := stscreds.IdentityTokenFile(tokenFile)
		return aws.NewCredentialsCache(stscreds.NewWebIdentityRoleProvider(client, role, token,
			func(o *stscreds.WebIdentityRoleOptions) {
				o.RoleSessionName = session
				o.Duration = duration
			})), nil
	}
	return aws.NewCredentialsCache(stscreds.NewAssumeRoleProvider(client, role,
		func(o *stscreds.AssumeRoleOptions) {
			o.RoleSessionName = session
			o.Duration = duration
			o.ExternalID = optional(externalID)
		})), nil
}

// awsIdentity is a source of credentials that is watched for stalls.
type awsIdentity struct {
	source aws.CredentialsProvider
	client *httpClient
}

func (i awsIdentity) Retrieve(ctx context.Context) (aws.Credentials, error) {
	w := i.client.startWatch(ctx)
	defer w.end()
	credentials, err := i.source.Retrieve(w.ctx)
	if err != nil {
		return credentials, w.failure(credentialsError{err})
	}
	return credentials, nil
}

// wantsChecksums reads a parameter that says when checksums are used.
func wantsChecksums(query url.Values, name string, byDefault bool) (bool, error) {
	switch strings.ToLower(query.Get(name)) {
	case "":
		return byDefault, nil
	case "when_supported":
		return true, nil
	case "when_required":
		return false, nil
	}
	return false, fmt.Errorf("%s is %q: expected when_supported or when_required",
		name, query.Get(name))
}

// retryBudget returns the budget that the parameter rate_limiter_capacity sets.
func retryBudget(query url.Values) (aws.Retryer, error) {
	const name = "rate_limiter_capacity"
	capacity, err := strconv.ParseInt(query.Get(name), 10, 32)
	if err != nil && query.Has(name) {
		return nil, fmt.Errorf("%s is %q: expected a whole number", name, query.Get(name))
	}
	return retry.NewStandard(func(o *retry.StandardOptions) {
		o.RateLimiter = ratelimit.None
		if capacity > 0 {
			o.RateLimiter = ratelimit.NewTokenRateLimit(uint(capacity))
		}
	}), nil
}
