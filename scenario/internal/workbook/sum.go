package workbook

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"strings"
)

// A trimmed workbook must stand for the same scenario as the whole one, so that a sweep finds its
// stored runs with either. The comment at the end of its archive has the size and the hash of the
// whole workbook, and then a checksum of all bytes before it, which any edit invalidates.

const (
	commentStart  = "Some sheets of a workbook of "
	commentFormat = commentStart + "%012d bytes with the SHA-256 %x and, up to here, "
	hashDigits    = 2 * sha256.Size
)

// Sum returns the SHA-256 of a file or, if Trim has made the file, that of the whole workbook.
func Sum(data []byte) [sha256.Size]byte {
	if _, sum, ok := trimmedFrom(data); ok {
		return [sha256.Size]byte(sum)
	}
	return sha256.Sum256(data)
}

// Size is like Sum, for the number of bytes.
func Size(data []byte) int64 {
	if size, _, ok := trimmedFrom(data); ok {
		return size
	}
	return int64(len(data))
}

// trimmedFrom reads the comment of a trimmed workbook. It returns false for any other file.
func trimmedFrom(data []byte) (size int64, sum []byte, ok bool) {
	const longerThanComment = 256
	tail := data[max(len(data)-longerThanComment, 0):]
	at := bytes.LastIndex(tail, []byte(commentStart))
	if at < 0 || len(tail)-at < hashDigits {
		return 0, nil, false
	}
	_, err := fmt.Sscanf(string(tail[at:]), commentFormat, &size, &sum)
	return size, sum, err == nil && len(sum) == sha256.Size && bytes.HasSuffix(data, checksum(data))
}

// commentFor returns the comment of a trimmed copy of a workbook, with room for the checksum.
func commentFor(whole []byte) string {
	return fmt.Sprintf(commentFormat, Size(whole), Sum(whole)) + strings.Repeat("0", hashDigits)
}

// checksum returns the digits with which a trimmed workbook ends.
func checksum(data []byte) []byte {
	return fmt.Appendf(nil, "%x", sha256.Sum256(data[:len(data)-hashDigits]))
}

// seal fills in the checksum of a trimmed workbook.
func seal(data []byte) []byte { return append(data[:len(data)-hashDigits], checksum(data)...) }
