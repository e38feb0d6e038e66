//go:build !nocloud

package archive

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
	awshttp "github.com/aws/aws-sdk-go-v2/aws/transport/http"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/credentials/ec2rolecreds"
	"github.com/aws/aws-sdk-go-v2/service/sts"
	"github.com/aws/smithy-go/encoding/httpbinding"
	"github.com/aws/smithy-go/logging"
	gcaws "gocloud.dev/aws"
)

// openS3 opens a bucket of Amazon S3, or of a store with its API.
func openS3(ctx context.Context, client *rest, bucket string, query url.Values) (store, error) {
	if query.Has("endpoint") {
		// Many other stores, Google's among them, refuse S3's checksums.
		const checksums = "request_checksum_calculation"
		query.Set(checksums, cmp.Or(query.Get(checksums), "when_required"))
		region := cmp.Or(os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION"), "us-east-1")
		query.Set("region", cmp.Or(query.Get("region"), region))
	}
	s := &s3Store{
		rest:       client,
		encryption: strings.Replace(strings.ToLower(query.Get("ssetype")), "aes", "AES", 1),
		kmsKey:     query.Get("kmskeyid"),
	}
	encryptions := []string{"", "AES256", "aws:kms", "aws:kms:dsse", "aws:fsx", "aws:backup"}
	if !slices.Contains(encryptions, s.encryption) {
		return nil, fmt.Errorf("ssetype is %q: expected AES256, aws:kms or aws:kms:dsse",
			query.Get("ssetype"))
	}
	query.Del("ssetype")
	query.Del("kmskeyid")
	place, err := takeS3Place(bucket, query)
	if err != nil {
		return nil, err
	}
	cfg, err := loadAWSConfig(ctx, query)
	if err != nil {
		return nil, err
	}
	s.sendsChecksums = cfg.RequestChecksumCalculation != aws.RequestChecksumCalculationWhenRequired
	s.wantsChecksums = cfg.ResponseChecksumValidation != aws.ResponseChecksumValidationWhenRequired

	session := &s3Session{
		credentials: cfg.Credentials,
		retries:     cfg.Retryer(),
		signer:      v4.NewSigner(func(o *v4.SignerOptions) { o.DisableURIPathEscaping = true }),
	}
	session.s3Address, session.unknown = place.resolve(ctx, cfg)
	buildable, _ := cfg.HTTPClient.(*awshttp.BuildableClient) // it has AWS_CA_BUNDLE
	buildable = cmp.Or(buildable, awshttp.NewBuildableClient())
	session.client = buildable.WithTransportOptions(avoidDeadConnections)
	s.base = session.base
	s.special = func(c byte) bool { return c < ' ' }
	s.authorize = session.sign
	s.send = session.send
	s.explain = session.explain
	return s, nil
}

// loadAWSConfig returns the settings of a query, the environment and the files in ~/.aws.
func loadAWSConfig(ctx context.Context, query url.Values) (aws.Config, error) {
	cfg, err := gcaws.V2ConfigFromURLParams(ctx, query)
	if err != nil || !aws.IsCredentialsProvider(cfg.Credentials, new(ec2rolecreds.Provider)) {
		return cfg, err
	}
	// The client for the machine's role would print warnings.
	quiet, err := config.LoadDefaultConfig(ctx, config.WithLogger(logging.Nop{}),
		config.WithSharedConfigProfile(query.Get("profile")))
	cfg.Credentials = quiet.Credentials
	return cfg, err
}

// s3Place is what a URL says about the address of a bucket.
type s3Place struct {
	bucket, endpoint                 string
	pathStyle, accelerate, plainHTTP bool
}

// takeS3Place removes the S3-specific parameters from query, and returns them as an s3Place.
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
		p.pathStyle, p.plainHTTP = true, false
	}
	return p, cmp.Or(bad[:]...)
}

// s3Address is the URL of a bucket, and the service and region that signatures name.
type s3Address struct{ base, service, region string }

var (
	// hostLabel matches a bucket name that can be used in a host name.
	hostLabel = regexp.MustCompile(`^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$`)
	// directoryBucket matches an S3 Express bucket name, and captures the zone.
	directoryBucket = regexp.MustCompile(`^.*--(.+)--xa?-s3$`)
	// outpostAlias matches the alias of an access point on Outposts, and gives the hardware and the
	// outpost.
	outpostAlias = regexp.MustCompile(`([eo])(.{17}).{25}--op-s3$`)
)

// resolve follows Amazon's rules for the address of a bucket.
func (p s3Place) resolve(ctx context.Context, cfg aws.Config) (a s3Address, err error) {
	// The client of STS, which the credentials need anyway, knows the options and the domain of
	// each region.
	options := sts.NewFromConfig(cfg).Options().EndpointOptions
	a.service = "s3"
	plainRegion := strings.NewReplacer("aws-global", "us-east-1", "-fips-", "-", "fips-", "",
		"-fips", "")
	a.region = plainRegion.Replace(cfg.Region)
	resolver := sts.NewDefaultEndpointResolverV2()
	regional, err := resolver.ResolveEndpoint(ctx, sts.EndpointParameters{Region: &a.region})
	fipsEnabled := options.UseFIPSEndpoint == aws.FIPSEndpointStateEnabled
	fips := onlyIf(fipsEnabled || strings.Contains(cfg.Region, "fips"), "-fips")
	dualStack := onlyIf(options.UseDualStackEndpoint == aws.DualStackEndpointStateEnabled,
		".dualstack")
	endpoint := cmp.Or(p.endpoint, configuredEndpoint(ctx, cfg))
	if a.region == "" || (endpoint == "" && (err != nil || strings.ContainsAny(a.region, "./@:"))) {
		return a, fmt.Errorf("the region is %q: add the bucket's region to the URL, as in ?region=eu-central-1, or set AWS_REGION",
			a.region)
	}
	domain := strings.TrimPrefix(regional.URI.Host, "sts."+a.region)
	host := "s3" + fips + dualStack + "." + a.region + domain
	if zone := directoryBucket.FindStringSubmatch(p.bucket); zone != nil {
		a.service = "s3express"
		host = "s3express" + fips + "-" + zone[1] + dualStack + "." + a.region + domain
	} else if outpost := outpostAlias.FindStringSubmatch(p.bucket); outpost != nil {
		a.service = "s3-outposts"
		label := "op-" + outpost[2]
		if outpost[1] == "e" {
			label = "ec2"
		}
		host = label + ".s3-outposts." + a.region + domain
	} else if p.accelerate {
		host = "s3-accelerate" + dualStack + domain
	}
	u, err := url.Parse(cmp.Or(endpoint, "https://"+host))
	if err != nil || u.Host == "" || (u.Scheme != "http" && u.Scheme != "https") {
		return a, errors.New("the endpoint is malformed: expected https://HOST:PORT")
	}
	// A certificate covers only one label in front of the host.
	covered := u.Scheme == "http" || !strings.Contains(p.bucket, ".")
	hostIsName := net.ParseIP(u.Hostname()) == nil
	inHost := !p.pathStyle && hostLabel.MatchString(p.bucket) && hostIsName && covered
	if p.accelerate && (!inHost || endpoint != "" || fips != "") {
		return a, errors.New("accelerate cannot be used with an endpoint, fips, use_path_style or dots in the bucket name: " +
			"remove it from the URL")
	}
	if p.plainHTTP {
		u.Scheme = "http"
	}
	location := u.Host + strings.TrimSuffix(u.EscapedPath(), "/")
	if inHost {
		location = p.bucket + "." + location
	} else {
		location += "/" + httpbinding.EscapePath(p.bucket, true)
	}
	a.base = u.Scheme + "://" + location
	return a, nil
}

// configuredEndpoint returns the endpoint for S3 in the environment or the profile, or "".
func configuredEndpoint(ctx context.Context, cfg aws.Config) string {
	ignored, _, _ := config.GetIgnoreConfiguredEndpoints(ctx, cfg.ConfigSources)
	if ignored || (os.Getenv("AWS_ENDPOINT_URL") != "" && os.Getenv("AWS_ENDPOINT_URL_S3") == "") {
		return aws.ToString(cfg.BaseEndpoint)
	}
	type endpointSource interface {
		GetServiceBaseEndpoint(context.Context, string) (string, bool, error)
	}
	for _, source := range cfg.ConfigSources {
		if s, ok := source.(endpointSource); ok {
			if endpoint, _, _ := s.GetServiceBaseEndpoint(ctx, "S3"); endpoint != "" {
				return endpoint
			}
		}
	}
	return aws.ToString(cfg.BaseEndpoint)
}

// s3Session signs and sends the requests to a bucket.
type s3Session struct {
	s3Address
	// unknown is the reason why the bucket has no address. If unknown is set, every request fails,
	// as it would with an unreachable address.
	unknown     error
	credentials aws.CredentialsProvider
	signer      *v4.Signer
	client      aws.HTTPClient
	// retries keeps the budget that rate_limiter_capacity sets.
	retries aws.Retryer
	// skew is how far the store's clock is ahead, in nanoseconds.
	skew atomic.Int64
}

func (s *s3Session) sign(r *http.Request, body []byte) error {
	if s.unknown != nil {
		return newStoreError(s.unknown)
	}
	if aws.IsCredentialsProvider(s.credentials, aws.AnonymousCredentials{}) {
		return nil
	}
	credentials, err := s.credentials.Retrieve(r.Context())
	if err != nil {
		return credentialsError{err}
	}
	sum := fmt.Sprintf("%x", sha256.Sum256(body))
	r.Header.Set("X-Amz-Content-Sha256", sum)
	storeTime := time.Now().Add(time.Duration(s.skew.Load()))
	return s.signer.SignHTTP(r.Context(), credentials, r, sum, s.service, s.region, storeTime)
}

// send sends a request. If the store refuses the signature because the clocks differ, the next
// attempt is signed with the store's time.
func (s *s3Session) send(r *http.Request) (*http.Response, error) {
	const tolerance = 4 * time.Minute // S3 allows 15 minutes, and some other stores only 5
	if r.ContentLength >= 2<<20 {
		r.Header.Set("Expect", "100-continue") // a refusal then comes before the data is sent
	}
	skew := time.Duration(s.skew.Load())
	response, err := s.client.Do(r)
	if err != nil {
		return nil, err
	}
	date, err := http.ParseTime(response.Header.Get("Date"))
	clocksDiffer := err == nil && (time.Until(date)-skew).Abs() > tolerance
	if response.StatusCode == http.StatusForbidden && clocksDiffer {
		s.skew.Store(int64(time.Until(date)))
		_ = response.Body.Close()
		return nil, &storeError{
			transient: true,
			advice:    wrongClock,
			text:      "its time is " + date.String(),
		}
	}
	if response.StatusCode < http.StatusInternalServerError {
		_ = s.retries.GetInitialToken()(nil) // earns a share of a retry
	}
	return response, nil
}

func (s *s3Session) explain(e *storeError) *storeError {
	if explainS3(e).transient {
		_, spent := s.retries.GetRetryToken(context.Background(), e)
		e.transient = spent == nil
	}
	return e
}
