package image

import (
	"compress/gzip"
	_ "embed"
	"io"
	"strings"
)

// packedLicences is deploy/LICENSES.txt. go test -run Licences -rewrite generates both files.
//
//go:embed licences.txt.gz
var packedLicences string

func unpackLicences() ([]byte, error) {
	r, err := gzip.NewReader(strings.NewReader(packedLicences))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(r)
}
