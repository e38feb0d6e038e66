package textfile

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"

	"github.com/simnode/simnode/internal/base/bytesize"
)

const gzipMagic = "\x1f\x8b"

// Gunzip unpacks data if it is a gzip file, and otherwise returns it unchanged. Content of more
// than limit bytes is refused without being held in memory.
func Gunzip(data []byte, limit int64) ([]byte, error) {
	if !bytes.HasPrefix(data, []byte(gzipMagic)) {
		return data, nil
	}
	// The size in a gzip trailer cannot be trusted, so a first pass only counts.
	size, err := gunzipTo(io.Discard, data, limit+1)
	if err != nil {
		return nil, err
	}
	if size > limit {
		return nil, fmt.Errorf("the file is larger than %s when unpacked", bytesize.MiB(limit))
	}
	out := bytes.NewBuffer(make([]byte, 0, size+bytes.MinRead))
	_, err = gunzipTo(out, data, size)
	return out.Bytes(), err
}

func gunzipTo(w io.Writer, data []byte, limit int64) (n int64, err error) {
	r, err := gzip.NewReader(bytes.NewReader(data))
	if err == nil {
		n, err = io.Copy(w, io.LimitReader(r, limit))
	}
	if err != nil {
		return n, damagedGzip(err)
	}
	return n, nil
}

func damagedGzip(err error) error {
	return fmt.Errorf("the gzip file is damaged (%w); copy or download it again", err)
}
