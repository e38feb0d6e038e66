// Package request frames the requests of package cluster. A node's monitor sends one too, after the
// node has died.
//
// A request consists of its kind (1 byte), the length of its body (4 bytes, little-endian) and the
// body. A response has the same layout, with a status in place of the kind.
package request

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"time"
)

const (
	// Stream is the kind of the transport's streams that carry requests.
	Stream byte = 4
	// Apply is the kind of request that asks the leader to append a command; see WithTimeout.
	Apply byte = 1
	// OK is the status of a request that has succeeded.
	OK byte = 0
)

// WithTimeout returns the body of an Apply: the timeout in milliseconds (4 bytes), and the command.
func WithTimeout(timeout time.Duration, command []byte) []byte {
	body := binary.LittleEndian.AppendUint32(nil, uint32(max(timeout.Milliseconds(), 0)))
	return append(body, command...)
}

// Write writes a request or response.
func Write(w io.Writer, kind byte, body []byte) error {
	b := make([]byte, 0, 5+len(body))
	b = append(b, kind)
	b = binary.LittleEndian.AppendUint32(b, uint32(len(body)))
	_, err := w.Write(append(b, body...))
	return err
}

// Read reads a request or response whose body has at most limit bytes. It allocates memory for the
// bytes that arrive, not for the length that the header claims.
func Read(r io.Reader, limit uint32) (kind byte, body []byte, err error) {
	var head [5]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return 0, nil, err
	}
	n := binary.LittleEndian.Uint32(head[1:])
	if n > limit {
		return 0, nil, fmt.Errorf("a message claims %d bytes, at most %d are allowed", n, limit)
	}
	var buf bytes.Buffer
	if _, err := io.CopyN(&buf, r, int64(n)); err != nil {
		return 0, nil, fmt.Errorf("a message of %d bytes ends after %d: %w", n, buf.Len(), err)
	}
	return head[0], buf.Bytes(), nil
}
