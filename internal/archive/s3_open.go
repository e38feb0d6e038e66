//go:build !nocloud

package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	awshttp "github.com/aws/aws-sdk-go-v2/aws/transport/http"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
	"github.com/aws/smithy-go/middleware"
	smithyhttp "github.com/aws/smithy-go/transport/http"
)

// usualRegion is what Amazon's global address stands for, and what most other stores expect.
const usualRegion = "us-east-1"

// openS3 opens a bucket of Amazon S3, or of a store with its API.
func openS3(ctx context.Context, client *httpClient, bucket string, query url.Values) (store, error) {
	err := checkParameters(query, "region", "endpoint", "profile", "anonymous",
		"role", "role_session_name", "role_external_id", "role_duration", "web_identity_token_file",
		"ssetype", "kmskeyid", "use_path_style", "s3ForcePathStyle", "hostname_immutable",
		"fips", "dualstack", "accelerate", "disable_https", "request_checksum_calculation",
		"response_checksum_validation", "rate_limiter_capacity", "awssdk")
	if err != nil {
		return nil, err
	}
	if query.Has("endpoint") {
		query.Set("region", cmp.Or(query.Get("region"), os.Getenv("AWS_REGION"),
			os.Getenv("AWS_DEFAULT_REGION"), usualRegion))
	}
	place, err := takeS3Place(bucket, query)
	if err != nil {
		return nil, err
	}
	cfg, err := loadAWSConfig(ctx, query)
	if err != nil {
		return nil, err
	}
	s := &s3Store{httpClient: client, bucket: &bucket}
	if err := s.readOptions(cfg, query); err != nil {
		return nil, err
	}
	connections, ok := cfg.HTTPClient.(*awshttp.BuildableClient) // it has AWS_CA_BUNDLE
	if !ok {
		connections = awshttp.NewBuildableClient()
	}
	client.send = connections.WithTransportOptions(avoidDeadConnections).Do
	client.explain = s.explainWithinBudget
	s.sdk = s3.NewFromConfig(cfg, s.adaptSDK, place.apply)
	return s, nil
}

// readOptions sets the encryption, the checksums and the budget for retries.
func (s *s3Store) readOptions(cfg aws.Config, query url.Values) error {
	encryption := strings.Replace(strings.ToLower(query.Get("ssetype")), "aes", "AES", 1)
	s.encryption = types.ServerSideEncryption(encryption)
	if encryption != "" && !slices.Contains(s.encryption.Values(), s.encryption) {
		return fmt.Errorf("ssetype is %q: expected AES256, aws:kms or aws:kms:dsse",
			query.Get("ssetype"))
	}
	s.kmsKey = optional(query.Get("kmskeyid"))

	// Many other stores, Google's among them, refuse S3's checksums.
	sends := !query.Has("endpoint") &&
		cfg.RequestChecksumCalculation != aws.RequestChecksumCalculationWhenRequired
	checks := cfg.ResponseChecksumValidation != aws.ResponseChecksumValidationWhenRequired
	var bad [3]error
	s.sendsChecksums, bad[0] = wantsChecksums(query, "request_checksum_calculation", sends)
	s.checksDownloads, bad[1] = wantsChecksums(query, "response_checksum_validation", checks)
	s.budget, bad[2] = retryBudget(query)
	return cmp.Or(bad[:]...)
}

// adaptSDK leaves retries, stalls and checksums to this package.
func (s *s3Store) adaptSDK(o *s3.Options) {
	o.HTTPClient = s3Transport{s.httpClient}
	o.Retryer = aws.NopRetryer{}
	o.RetryMaxAttempts = 0 // any other number would override the Retryer
	// The SDK would send its checksum in a trailer, which few other stores understand, and would
	// report a broken download as a wrong checksum.
	o.RequestChecksumCalculation = aws.RequestChecksumCalculationWhenRequired
	o.ResponseChecksumValidation = aws.ResponseChecksumValidationWhenRequired
	// A directory bucket then takes the same credentials as any other.
	o.DisableS3ExpressSessionAuth = aws.Bool(true)
	o.APIOptions = append(o.APIOptions, signForAnyStore)
	if !aws.IsCredentialsProvider(o.Credentials, aws.AnonymousCredentials{}) {
		o.Credentials = awsIdentity{o.Credentials, s.httpClient}
	}
}

// s3Place is what a URL says about the address of a bucket.
type s3Place struct {
	bucket, endpoint                 string
	pathStyle, accelerate, plainHTTP bool
}

// takeS3Place removes the switches about the address from query, and returns them as an s3Place.
func takeS3Place(bucket string, query url.Values) (p s3Place, err error) {
	var bad [5]error
	var immutable bool
	p.bucket = bucket
	p.endpoint = query.Get("endpoint")
	p.pathStyle, bad[0] = takeSwitch(query, "use_path_style", query.Has("endpoint"))
	p.pathStyle, bad[1] = takeSwitch(query, "s3ForcePathStyle", p.pathStyle)
	p.accelerate, bad[2] = takeSwitch(query, "accelerate", false)
	p.plainHTTP, bad[3] = takeSwitch(query, "disable_https", false)
	immutable, bad[4] = takeSwitch(query, "hostname_immutable", false)
	if immutable && p.endpoint != "" {
		p.pathStyle = true
		p.plainHTTP = false
	}
	return p, cmp.Or(bad[:]...)
}

// apply tells the SDK where the bucket is. If the bucket has no address, every request fails, as
// it would with an unreachable one.
func (p s3Place) apply(o *s3.Options) {
	o.UsePathStyle = p.pathStyle
	o.UseAccelerate = p.accelerate
	o.EndpointOptions.DisableHTTPS = p.plainHTTP
	if p.endpoint != "" {
		o.BaseEndpoint = &p.endpoint
	}
	if o.Region == "aws-global" {
		o.Region = usualRegion
	}
	if err := p.check(o); err != nil {
		o.APIOptions = append(o.APIOptions, func(*middleware.Stack) error { return err })
		return
	}
	if o.BaseEndpoint != nil {
		// With an endpoint, the SDK refuses the settings for Amazon's own addresses, and a region
		// that cannot be part of a host name. The region then matters only to signatures.
		o.EndpointOptions.UseFIPSEndpoint = aws.FIPSEndpointStateDisabled
		o.EndpointOptions.UseDualStackEndpoint = aws.DualStackEndpointStateDisabled
		s3.WithSigV4SigningRegion(o.Region)(o)
		o.Region = usualRegion
	}
}

// check finds the usual mistakes, for which the SDK's messages have no remedy.
func (p s3Place) check(o *s3.Options) error {
	hasEndpoint := o.BaseEndpoint != nil
	if o.Region == "" || (!hasEndpoint && !smithyhttp.ValidHostLabel(o.Region)) {
		return badRegion(o.Region)
	}
	if hasEndpoint {
		u, err := url.Parse(*o.BaseEndpoint)
		if err != nil || u.Host == "" || (u.Scheme != "http" && u.Scheme != "https") {
			return errors.New("the endpoint is malformed: expected https://HOST:PORT")
		}
	}
	fips := o.EndpointOptions.UseFIPSEndpoint == aws.FIPSEndpointStateEnabled
	if p.accelerate && (hasEndpoint || fips || p.pathStyle || strings.Contains(p.bucket, ".")) {
		return errors.New("accelerate cannot be used with an endpoint, fips, use_path_style or " +
			"dots in the bucket name: remove it from the URL")
	}
	return nil
}

func badRegion(region string) error {
	return fmt.Errorf("the region is %q: add the bucket's region to the URL, as in "+
		"?region=eu-central-1, or set AWS_REGION", region)
}
