//go:build !nocloud

package archive

import (
	"bytes"
	"context"
	"hash/crc32"

	"github.com/aws/aws-sdk-go-v2/aws"
	awsmiddleware "github.com/aws/aws-sdk-go-v2/aws/middleware"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
	smithyhttp "github.com/aws/smithy-go/transport/http"
)

// s3Store is a bucket of Amazon S3, or of a store with its API.
type s3Store struct {
	*httpClient
	sdk    *s3.Client
	bucket *string
	// encryption and kmsKey say how new objects are encrypted. They may be empty.
	encryption types.ServerSideEncryption
	kmsKey     *string
	// sendsChecksums adds a CRC to uploads, as a bucket with Object Lock demands.
	sendsChecksums bool
	// checksDownloads asks for a checksum with downloads.
	checksDownloads bool
	// budget limits the retries of all requests together.
	budget aws.Retryer
}

// s3Name returns the name of the object with a key.
func s3Name(key string) *string {
	return optional(escape(key, func(c byte) bool { return c < ' ' }))
}

func (s *s3Store) head(ctx context.Context, key string) error {
	_, err := s.sdk.HeadObject(ctx, &s3.HeadObjectInput{Bucket: s.bucket, Key: s3Name(key)})
	return s.outcome(ctx, err)
}

func (s *s3Store) get(ctx context.Context, key string, offset int64) (*download, error) {
	input := &s3.GetObjectInput{Bucket: s.bucket, Key: s3Name(key), Range: optional(rangeFrom(offset))}
	var options []func(*s3.Options)
	if s.checksDownloads {
		// With the field ChecksumMode, the SDK would check each response by itself. But the
		// checksum covers the whole object, which may take several responses.
		ask := smithyhttp.SetHeaderValue("X-Amz-Checksum-Mode", "ENABLED")
		options = append(options, s3.WithAPIOptions(ask))
	}
	got, err := s.sdk.GetObject(ctx, input, options...)
	if err := s.outcome(ctx, err); err != nil {
		return nil, err
	}
	response := awsmiddleware.GetRawResponse(got.ResultMetadata).(*smithyhttp.Response)
	return newDownload(response.Response, offset)
}

// algorithm returns the kind of checksum that uploads have, or "".
func (s *s3Store) algorithm() types.ChecksumAlgorithm {
	if s.sendsChecksums {
		return types.ChecksumAlgorithmCrc32
	}
	return ""
}

// checksum returns the checksum that is sent with data, or "".
func (s *s3Store) checksum(data []byte) string {
	if s.sendsChecksums {
		return addToSum(crc32.NewIEEE(), data)
	}
	return ""
}

func (s *s3Store) put(ctx context.Context, to target, data []byte) error {
	_, err := s.sdk.PutObject(ctx, &s3.PutObjectInput{
		Bucket:               s.bucket,
		Key:                  s3Name(to.key),
		Body:                 bytes.NewReader(data),
		IfNoneMatch:          optional(onlyIf(!to.replace, "*")),
		ContentType:          aws.String(contentType),
		ServerSideEncryption: s.encryption,
		SSEKMSKeyId:          s.kmsKey,
		ChecksumAlgorithm:    s.algorithm(),
		ChecksumCRC32:        optional(s.checksum(data)),
	})
	return s.outcome(ctx, err)
}

func (s *s3Store) begin(ctx context.Context, to target) (*upload, error) {
	begun, err := s.sdk.CreateMultipartUpload(ctx, &s3.CreateMultipartUploadInput{
		Bucket:               s.bucket,
		Key:                  s3Name(to.key),
		ContentType:          aws.String(contentType),
		ServerSideEncryption: s.encryption,
		SSEKMSKeyId:          s.kmsKey,
		ChecksumAlgorithm:    s.algorithm(),
	})
	if err := s.outcome(ctx, err); err != nil {
		return nil, err
	}
	if aws.ToString(begun.UploadId) == "" {
		return nil, garbled("it contains no upload ID")
	}
	u := s3Upload{s, to, begun.UploadId}
	return &upload{parallel: 2, send: u.sendPart, finish: u.complete, abort: u.abort}, nil
}

// s3Upload is a multipart upload that has begun.
type s3Upload struct {
	*s3Store
	to target
	id *string
}

func (u s3Upload) sendPart(ctx context.Context, p part) (receipt, error) {
	sum := u.checksum(p.data)
	sent, err := u.sdk.UploadPart(ctx, &s3.UploadPartInput{
		Bucket:            u.bucket,
		Key:               s3Name(u.to.key),
		UploadId:          u.id,
		PartNumber:        aws.Int32(int32(p.number)),
		Body:              bytes.NewReader(p.data),
		ChecksumAlgorithm: u.algorithm(),
		ChecksumCRC32:     optional(sum),
	})
	if err := u.outcome(ctx, err); err != nil {
		return receipt{}, err
	}
	return receipt{id: aws.ToString(sent.ETag), checksum: sum}, nil
}

func (u s3Upload) complete(ctx context.Context, receipts []receipt) error {
	var parts []types.CompletedPart
	for i, r := range receipts {
		parts = append(parts, types.CompletedPart{
			PartNumber:    aws.Int32(int32(i + 1)),
			ETag:          &r.id,
			ChecksumCRC32: optional(r.checksum),
		})
	}
	_, err := u.sdk.CompleteMultipartUpload(ctx, &s3.CompleteMultipartUploadInput{
		Bucket:          u.bucket,
		Key:             s3Name(u.to.key),
		UploadId:        u.id,
		IfNoneMatch:     optional(onlyIf(!u.to.replace, "*")),
		MultipartUpload: &types.CompletedMultipartUpload{Parts: parts},
	})
	return u.outcome(ctx, err)
}

// abort drops the parts. If that fails too, they stay until a rule of the bucket removes them.
func (u s3Upload) abort(ctx context.Context) {
	input := &s3.AbortMultipartUploadInput{Bucket: u.bucket, Key: s3Name(u.to.key), UploadId: u.id}
	_, _ = u.sdk.AbortMultipartUpload(ctx, input)
}

func (s *s3Store) delete(ctx context.Context, key string) error {
	_, err := s.sdk.DeleteObject(ctx, &s3.DeleteObjectInput{Bucket: s.bucket, Key: s3Name(key)})
	return s.outcome(ctx, err)
}

func (s *s3Store) list(ctx context.Context, l listing) (page, error) {
	listed, err := s.sdk.ListObjectsV2(ctx, &s3.ListObjectsV2Input{
		Bucket:            s.bucket,
		Prefix:            s3Name(l.prefix),
		Delimiter:         optional(l.delimiter),
		ContinuationToken: optional(l.token),
		MaxKeys:           aws.Int32(int32(l.limit)),
	})
	if err := s.outcome(ctx, err); err != nil {
		return page{}, err
	}
	p := page{next: aws.ToString(listed.NextContinuationToken)}
	if aws.ToBool(listed.IsTruncated) && p.next == "" && l.limit == pageSize {
		return page{}, garbled("the listing is incomplete, but has no continuation token")
	}
	for _, o := range listed.Contents {
		p.objects = append(p.objects, object{unescape(aws.ToString(o.Key)), aws.ToInt64(o.Size)})
	}
	for _, dir := range listed.CommonPrefixes {
		p.dirs = append(p.dirs, unescape(aws.ToString(dir.Prefix)))
	}
	return p, nil
}
