//go:build !nocloud

package archive

import (
	"context"
	"encoding/xml"
	"fmt"
	"hash/crc32"
	"html"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws/retry"
)

// s3Store speaks the API of Amazon S3.
type s3Store struct {
	*rest
	// encryption and kmsKey say how new objects are encrypted. They may be empty.
	encryption, kmsKey string
	// sendsChecksums and wantsChecksums add a CRC to uploads, and ask for a checksum with downloads.
	sendsChecksums, wantsChecksums bool
}

func (s *s3Store) get(ctx context.Context, key string, offset int64) (*download, error) {
	return s.download(ctx, s.objectURL(key), fields{"X-Amz-Checksum-Mode": onlyIf(s.wantsChecksums, "ENABLED")}, offset)
}

// newObject returns the headers that describe a new object.
func (s *s3Store) newObject() fields {
	return fields{"Content-Type": contentType, "X-Amz-Server-Side-Encryption": s.encryption, "X-Amz-Server-Side-Encryption-Aws-Kms-Key-Id": s.kmsKey}
}

// addChecksum adds the checksum of data to a header, as a bucket with Object Lock demands.
func (s *s3Store) addChecksum(header fields, data []byte) fields {
	if s.sendsChecksums {
		header["X-Amz-Sdk-Checksum-Algorithm"], header["X-Amz-Checksum-Crc32"] = "CRC32", addToSum(crc32.NewIEEE(), data)
	}
	return header
}

func (s *s3Store) put(ctx context.Context, to target, data []byte) error {
	header := s.addChecksum(s.newObject(), data)
	header["If-None-Match"] = onlyIf(!to.replace, "*")
	return s.do(ctx, request{http.MethodPut, s.objectURL(to.key), nil, header, data})
}

func (s *s3Store) begin(ctx context.Context, to target) (*upload, error) {
	address, header := s.objectURL(to.key), s.newObject()
	header["X-Amz-Checksum-Algorithm"] = onlyIf(s.sendsChecksums, "CRC32")
	var begun struct {
		ID string `xml:"UploadId"`
	}
	if err := s.decode(ctx, request{http.MethodPost, address + "?uploads", nil, header, nil}, xml.Unmarshal, &begun); err != nil {
		return nil, err
	}
	if begun.ID == "" {
		return nil, garbled("it contains no upload ID")
	}
	address += "?uploadId=" + url.QueryEscape(begun.ID)
	return &upload{
		parallel: 2,
		send:     func(ctx context.Context, p part) (string, error) { return s.sendPart(ctx, address, p) },
		finish:   func(ctx context.Context, receipts string) error { return s.complete(ctx, address, to, receipts) },
		// If this request fails too, the parts stay until a rule of the bucket removes them.
		abort: func(ctx context.Context) { _ = s.do(ctx, request{method: http.MethodDelete, url: address}) },
	}, nil
}

func (s *s3Store) sendPart(ctx context.Context, address string, p part) (receipt string, err error) {
	header := s.addChecksum(fields{}, p.data)
	response, _, err := s.call(ctx, request{http.MethodPut, address, fields{"partNumber": strconv.Itoa(p.number)}, header, p.data})
	if err != nil {
		return "", err
	}
	checksum := onlyIf(s.sendsChecksums, "<ChecksumCRC32>"+header["X-Amz-Checksum-Crc32"]+"</ChecksumCRC32>")
	return fmt.Sprintf("<Part>%s<ETag>%s</ETag><PartNumber>%d</PartNumber></Part>", checksum, html.EscapeString(response.Header.Get("ETag")), p.number), nil
}

func (s *s3Store) complete(ctx context.Context, address string, to target, receipts string) error {
	parts := `<CompleteMultipartUpload xmlns="http://s3.amazonaws.com/doc/2006-03-01/">` + receipts + "</CompleteMultipartUpload>"
	header := fields{"Content-Type": "application/xml", "If-None-Match": onlyIf(!to.replace, "*")}
	response, body, err := s.call(ctx, request{http.MethodPost, address, nil, header, []byte(parts)})
	var answer struct{ XMLName xml.Name }
	// The status 200 comes first, and the response may end before the outcome.
	if err == nil && (xml.Unmarshal(body, &answer) != nil || !strings.HasPrefix(answer.XMLName.Local, "CompleteMultipartUpload")) {
		return s.explain(refusal(http.StatusInternalServerError, response.Header, body))
	}
	return err
}

func (s *s3Store) list(ctx context.Context, l listing) (p page, err error) {
	var answer struct {
		XMLName  xml.Name
		Contents []struct {
			Name string `xml:"Key"`
			Size int64
		}
		Dirs        []string `xml:"CommonPrefixes>Prefix"`
		IsTruncated bool
		Next        string `xml:"NextContinuationToken"`
	}
	query := fields{"list-type": "2", "prefix": s.escape(l.prefix), "delimiter": l.delimiter, "continuation-token": l.token, "max-keys": strconv.Itoa(l.limit)}
	err = s.decode(ctx, request{method: http.MethodGet, url: s.base, query: query}, xml.Unmarshal, &answer)
	// Some stores name the element after the call, ListObjectsV2.
	if root := answer.XMLName.Local; err == nil && !strings.HasPrefix(root, "ListBucket") && !strings.HasPrefix(root, "ListObjects") {
		err = garbled("it has <%s> instead of a listing", root)
	}
	if err == nil && answer.IsTruncated && answer.Next == "" && l.limit == pageSize {
		err = garbled("the listing is incomplete, but has no continuation token")
	}
	return unescapedPage([]listedObject(answer.Contents), answer.Dirs, answer.Next), err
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
