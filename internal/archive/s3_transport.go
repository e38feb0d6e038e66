//go:build !nocloud

package archive

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"strings"

	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
	"github.com/aws/smithy-go/middleware"
	smithyhttp "github.com/aws/smithy-go/transport/http"
)

// s3Transport sends the requests of Amazon's SDK. The SDK takes nearly any response with the status
// 200 for a success, even an empty listing or a proxy's web page, so s3Transport looks at it first.
type s3Transport struct{ client *httpClient }

func (t s3Transport) Do(r *http.Request) (*http.Response, error) {
	operation := middleware.GetOperationName(r.Context())
	response, err := t.client.Do(r)
	if err != nil {
		return nil, err
	}
	succeeded := response.StatusCode/100 == 2
	if succeeded && operation == "GetObject" { // an object may hold anything
		return response, nil
	}
	body, err := readBody(response)
	response.Body = io.NopCloser(bytes.NewReader(body))
	if !succeeded {
		return response, nil // the status is enough, even if the body is cut short
	}
	if err != nil {
		return nil, err
	}
	root := rootElement(body)
	// S3 may send the status 200 before it knows the outcome, and the response may end there.
	unfinished := operation == "CompleteMultipartUpload" && !strings.HasPrefix(root, operation)
	// Some stores name the element after the call, ListObjectsV2.
	isListing := strings.HasPrefix(root, "ListBucket") || strings.HasPrefix(root, "ListObjects")
	switch {
	case unfinished || holdsError(body):
		return nil, t.client.explain(refusal(http.StatusInternalServerError, response.Header, body))
	case operation == "ListObjectsV2" && !isListing:
		return nil, garbled("it has <%s> instead of a listing", root)
	case strings.EqualFold(root, "html"):
		return nil, garbled("it is a web page")
	}
	return response, nil
}

// signForAnyStore makes the SDK's signatures cover the body, and nothing that breaks them on the
// way to other stores than Amazon's.
func signForAnyStore(stack *middleware.Stack) error {
	hashBody := new(v4.ComputePayloadSHA256)
	if _, err := stack.Finalize.Swap(hashBody.ID(), hashBody); err != nil {
		return err
	}
	drop := middleware.FinalizeMiddlewareFunc("DropExtras", dropExtras)
	return stack.Finalize.Insert(drop, "Signing", middleware.Before)
}

// dropExtras removes the header Accept-Encoding, which Google's front end and some proxies rewrite,
// and the SDK's own parameter x-id, which is no part of S3's API.
func dropExtras(
	ctx context.Context, in middleware.FinalizeInput, next middleware.FinalizeHandler,
) (middleware.FinalizeOutput, middleware.Metadata, error) {
	r := in.Request.(*smithyhttp.Request)
	r.Header.Del("Accept-Encoding")
	query := r.URL.Query()
	query.Del("x-id")
	r.URL.RawQuery = encodeQuery(query)
	return next.HandleFinalize(ctx, in)
}
