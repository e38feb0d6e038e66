// Package fileurl turns a file:// URL into a path.
package fileurl

import (
	"errors"
	"net/url"
	"regexp"
	"runtime"
	"strings"
)

// drive matches the start of an absolute path of Windows. The slash in front is often left out.
var drive = regexp.MustCompile(`^/?[A-Za-z]:[/\\]`)

// Path returns the path in a URL such as file:///data/x or, on Windows, file:///C:/x. The
// characters ? and # belong to the path.
func Path(address string) (string, error) { return pathOn(runtime.GOOS, address) }

func pathOn(system, address string) (string, error) {
	rest, isFile := strings.CutPrefix(address, "file://")
	path, err := url.PathUnescape(rest)
	if err != nil {
		return "", err
	}
	hasDrive := system == "windows" && drive.MatchString(path)
	if !isFile || (!hasDrive && !strings.HasPrefix(rest, "/")) {
		return "", errors.New("a directory URL must be file:/// followed by an absolute path")
	}
	if hasDrive {
		path = strings.TrimPrefix(path, "/")
	}
	if system == "windows" {
		path = strings.ReplaceAll(path, "/", `\`)
	}
	return path, nil
}
