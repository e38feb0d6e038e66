//go:build !nocloud && !noblob

package archive

import (
	"bytes"
	"strings"
	"testing"

	"gocloud.dev/blob/memblob"
)

//simnode:race stores
func TestOverUsesAndClosesTheCallersBucket(t *testing.T) {
	ctx := t.Context()
	bucket := memblob.OpenBucket(nil)
	a := Over(bucket, "my bucket")
	inParts := bytes.Repeat([]byte("abc"), minUploadPart)
	must(t, a.Put(ctx, "d/large", bytes.NewReader(inParts), int64(len(inParts))))
	if got, err := bucket.ReadAll(ctx, "d/large"); err != nil || !bytes.Equal(got, inParts) {
		t.Errorf("the bucket has %d bytes, want the %d that were written (error %v)",
			len(got), len(inParts), err)
	}
	must(t, bucket.WriteAll(ctx, "d/small", []byte("text"), nil))
	var got strings.Builder
	if err := a.Get(ctx, "d/small", &got); err != nil || got.String() != "text" {
		t.Errorf("got %q, %v; want \"text\"", got.String(), err)
	}
	if err := a.Get(ctx, "d/none", &got); err == nil || !strings.Contains(err.Error(), "my bucket") {
		t.Errorf("a missing object gives %v, want an error that names the bucket", err)
	}
	must(t, a.Close())
	if _, err := bucket.Exists(ctx, "d/small"); err == nil {
		t.Error("the bucket is still open")
	}
}

func TestOverWritesALargeObjectWholeOrNotAtAll(t *testing.T) {
	a := Over(memblob.OpenBucket(nil), "my bucket")
	checkWritesWholeOrNotAtAll(t, a)
	must(t, a.Close())
}
