//go:build !nocloud

package archive

import (
	"crypto/sha1"
	"crypto/sha256"
	"encoding/base64"
	"hash"
	"hash/crc32"
	"hash/crc64"
	"net/http"
	"strings"
)

// checksum verifies a download against the store's checksum of the whole object.
type checksum struct {
	hash.Hash
	want string
}

// announcedChecksum returns the checksum in the header of a whole object, or nil if none is usable.
func announcedChecksum(h http.Header) *checksum {
	if h.Get("X-Goog-Stored-Content-Encoding") == "gzip" { // Google sends the object unpacked
		return nil
	}
	hashes := strings.Join(h.Values("X-Goog-Hash"), ",")
	if _, sums, ok := strings.Cut(hashes, "crc32c="); ok {
		want, _, _ := strings.Cut(sums, ",")
		return &checksum{newCRC32C(), want}
	}
	const nvme = 0x9a6c9329ac4bc9b5 // the polynomial of CRC-64/NVME
	sums := []hash.Hash{
		crc32.NewIEEE(), newCRC32C(), crc64.New(crc64.MakeTable(nvme)), sha1.New(), sha256.New(),
	}
	for i, kind := range []string{"Crc32", "Crc32c", "Crc64nvme", "Sha1", "Sha256"} {
		// With a dash, the value is a checksum of the parts' checksums.
		if want := h.Get("X-Amz-Checksum-" + kind); want != "" && !strings.Contains(want, "-") {
			return &checksum{sums[i], want}
		}
	}
	return nil
}

// verify is called once the whole object has been written to the checksum.
func (c *checksum) verify() error {
	if got := addToSum(c, nil); got != c.want {
		return garbled("the object's checksum is %s instead of %s", got, c.want)
	}
	return nil
}

func newCRC32C() hash.Hash { return crc32.New(crc32.MakeTable(crc32.Castagnoli)) }

// addToSum adds data to a checksum, and returns the checksum in base64, as the stores encode it.
func addToSum(sum hash.Hash, data []byte) string {
	sum.Write(data)
	return base64.StdEncoding.EncodeToString(sum.Sum(nil))
}
