//go:build !nocloud

package archive

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"os"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	awshttp "github.com/aws/aws-sdk-go-v2/aws/transport/http"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/credentials/ec2rolecreds"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/smithy-go"
	"github.com/aws/smithy-go/logging"
	"github.com/aws/smithy-go/middleware"
	"gocloud.dev/blob/s3blob"
)

// openS3 opens a bucket of Amazon S3, or of a store with its API.
func openS3(ctx context.Context, name string, query url.Values) (*cloudBucket, error) {
	if query.Has("endpoint") {
		// Many other stores, Google's among them, refuse the checksums that the SDK adds by default.
		region := cmp.Or(os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION"), "us-east-1")
		for name, value := range map[string]string{"use_path_style": "true", "request_checksum_calculation": "when_required", "region": region} {
			if !query.Has(name) && (name != "use_path_style" || !query.Has("s3ForcePathStyle")) {
				query.Set(name, value)
			}
		}
	}
	// The opener understands the parameters, but takes no options for the client that it makes.
	opener := new(s3blob.URLOpener)
	plain, err := opener.OpenBucketURL(ctx, &url.URL{Scheme: "s3", Host: name, RawQuery: query.Encode()})
	if err != nil {
		return nil, err
	}
	defer plain.Close()
	var client *s3.Client
	if !plain.As(&client) {
		return nil, errors.New("gocloud gives no access to its S3 client")
	}
	options := client.Options()
	if aws.IsCredentialsProvider(options.Credentials, new(ec2rolecreds.Provider)) {
		// The client for the machine's role has a logger of its own.
		quiet, err := config.LoadDefaultConfig(ctx, config.WithLogger(logging.Nop{}), config.WithSharedConfigProfile(query.Get("profile")))
		if err != nil {
			return nil, err
		}
		options.Credentials = quiet.Credentials
	}
	b, err := s3blob.OpenBucket(ctx, newS3Client(options), name, &opener.Options)
	return &cloudBucket{blob: b, classify: classifyS3}, err
}

// newS3Client returns a client that reports progress, prints nothing, and leaves the header
// Accept-Encoding out of its signatures: Google's front end and some proxies rewrite it.
func newS3Client(options s3.Options) (client *s3.Client) {
	client = s3.New(options, func(o *s3.Options) {
		if buildable, ok := o.HTTPClient.(*awshttp.BuildableClient); ok {
			o.HTTPClient = buildable.WithTransportOptions(avoidDeadConnections)
		}
		send := watch(o.HTTPClient.Do)
		o.HTTPClient = roundTripper(func(r *http.Request) (*http.Response, error) {
			r.Header.Set("Accept-Encoding", "identity")
			return send(r)
		})
		o.Logger = logging.Nop{}
		o.APIOptions = append(o.APIOptions, func(stack *middleware.Stack) error {
			_, _ = stack.Finalize.Remove("DisableAcceptEncodingGzip") // fails if the call has no such step
			return stack.Initialize.Add(withholdFailedCompletion(client), middleware.Before)
		})
	})
	return client
}

// withholdFailedCompletion hands the error of a multipart upload's last request to the operation,
// because the SDK's uploader would print it on standard error. It aborts the upload in its place.
func withholdFailedCompletion(client *s3.Client) middleware.InitializeMiddleware {
	return middleware.InitializeMiddlewareFunc("withholdFailedCompletion", func(
		ctx context.Context, in middleware.InitializeInput, next middleware.InitializeHandler,
	) (middleware.InitializeOutput, middleware.Metadata, error) {
		out, metadata, err := next.HandleInitialize(ctx, in)
		upload, completes := in.Parameters.(*s3.CompleteMultipartUploadInput)
		op := operationOf(ctx)
		if err == nil || !completes || op == nil {
			return out, metadata, err
		}
		op.withhold(err)
		// If this fails too, the parts stay until a rule of the bucket removes them.
		_, _ = client.AbortMultipartUpload(ctx, &s3.AbortMultipartUploadInput{Bucket: upload.Bucket, Key: upload.Key, UploadId: upload.UploadId})
		return middleware.InitializeOutput{Result: new(s3.CompleteMultipartUploadOutput)}, metadata, nil
	})
}

func classifyS3(err error) *storeError {
	const credentials = "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or the files in ~/.aws"
	e := newStoreError(err)
	var response interface{ HTTPStatusCode() int }
	if strings.Contains(e.text, "get credentials") { // the SDK has no type for it
		e.err = credentialsError{err}
	} else if errors.As(err, &response) {
		e.status = response.HTTPStatusCode()
	}
	code := ""
	if api, ok := errors.AsType[smithy.APIError](err); ok && e.status != 0 {
		code = api.ErrorCode()
	}
	switch {
	case code == "NoSuchBucket":
		e.advice = noSuchBucket
	case code == "SignatureDoesNotMatch":
		e.advice = "the store computed another signature for the request: either the secret key is wrong, or something on the way " +
			"changes signed headers, or the store lacks S3's checksums (add request_checksum_calculation=when_required to the URL)"
	case code == "RequestTimeTooSkewed":
		e.advice = wrongClock
	case code == "AccessDenied":
		e.advice = notAllowed(credentials, "the rights to list, get, put and delete objects")
	case code == "AuthorizationHeaderMalformed" || e.status == http.StatusMovedPermanently:
		e.advice = "the bucket is in another region; correct region in the URL"
	case e.status == http.StatusNotImplemented:
		e.advice = "the store lacks a feature of S3, most likely conditional writes (If-None-Match), which keep runs from " +
			"overwriting each other's checkpoints; upgrade the store, or use another store or a directory"
	default:
		e.advice = commonAdvice(e, credentials)
	}
	return e
}
