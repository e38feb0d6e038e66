//go:build !nocloud

package archive

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws/retry"
	"github.com/aws/smithy-go"
	smithyhttp "github.com/aws/smithy-go/transport/http"
)

// outcome turns the result of a call of the SDK into that of the store interface.
func (s *s3Store) outcome(ctx context.Context, err error) error {
	if err == nil {
		_ = s.budget.GetInitialToken()(nil) // earns a share of a retry
		return nil
	}
	if known := knownFailure(ctx, err); known != nil {
		return known
	}
	answered, ok := errors.AsType[*smithyhttp.ResponseError](err)
	if !ok || answered.Response.StatusCode == 0 {
		return newStoreError(err)
	}
	response := answered.Response.Response
	if response.StatusCode/100 == 2 {
		return garbled("it cannot be decoded: %v", answered.Err)
	}
	if storeTime, differs := clocksDiffer(response); differs {
		// The SDK signs the next attempt with the store's time.
		return &storeError{transient: true, advice: wrongClock, text: "its time is " + storeTime.String()}
	}
	var code, message string
	if said, ok := errors.AsType[smithy.APIError](err); ok {
		code = said.ErrorCode()
		message = said.ErrorMessage()
	}
	return s.explain(statusError(response.StatusCode, response.Header, code, message))
}

// clocksDiffer reports whether the store has refused a request that was signed with a wrong time.
// The code of the error does not tell, because the response to a HEAD request has none.
func clocksDiffer(response *http.Response) (storeTime time.Time, differ bool) {
	const tolerance = 4 * time.Minute // S3 allows 15 minutes, and some other stores only 5
	storeTime, err := http.ParseTime(response.Header.Get("Date"))
	if err != nil || response.StatusCode != http.StatusForbidden {
		return storeTime, false
	}
	signed, err := time.Parse("20060102T150405Z", response.Request.Header.Get("X-Amz-Date"))
	return storeTime, err == nil && storeTime.Sub(signed).Abs() > tolerance
}

// explainWithinBudget explains an error, which is transient only while the budget allows a retry.
func (s *s3Store) explainWithinBudget(e *storeError) *storeError {
	if explainS3(e).transient {
		_, spent := s.budget.GetRetryToken(context.Background(), e)
		e.transient = spent == nil
		e.isOverBudget = spent != nil
	}
	return e
}

const wrongClock = "this machine's clock differs too much from the store's; set the correct time"

func explainS3(e *storeError) *storeError {
	const credentials = "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or the files in ~/.aws"
	switch {
	case e.code == "PreconditionFailed":
		e.status, e.transient = http.StatusPreconditionFailed, false
	case e.code == "ConditionalRequestConflict" || e.code == "NoSuchUpload": // an attempt whose response was lost may have ended the upload
		e.status, e.transient = http.StatusConflict, false
		e.advice = commonAdvice(e, credentials)
	case isThrottling(e.code):
		e.transient = true
		e.advice = overloaded
	case e.code == "RequestTimeout", e.code == "RequestTimeoutException", e.code == "IncompleteBody", e.code == "BadDigest":
		e.transient = true
	case e.code == "NoSuchBucket":
		e.advice = noSuchBucket
	case e.code == "SignatureDoesNotMatch":
		e.advice = "the store computed a different signature for the request: either the secret key is wrong, or a proxy in between " +
			"changes signed headers, or the store does not support S3 checksums " +
			"(add request_checksum_calculation=when_required to the URL)"
	case e.code == "RequestTimeTooSkewed":
		e.advice = wrongClock
	case e.code == "InvalidObjectState":
		e.advice = coldObject
	case e.code == "AccessDenied":
		e.advice = notAllowed(credentials, "permission to list, get, put and delete objects")
	case e.code == "AuthorizationHeaderMalformed" || e.status == http.StatusMovedPermanently:
		e.advice = "the bucket is in another region; correct the region in the URL"
	case e.status == http.StatusNotImplemented:
		e.advice = "the store does not support an S3 feature, most likely conditional writes (If-None-Match), which keep runs from " +
			"overwriting each other's checkpoints; upgrade the store, or use another store or a directory"
	default:
		e.advice = commonAdvice(e, credentials)
	}
	return e
}

// isThrottling reports whether an error's code asks for fewer requests. Its status may be 400.
func isThrottling(code string) bool {
	_, ok := retry.DefaultThrottleErrorCodes[code]
	return ok
}
