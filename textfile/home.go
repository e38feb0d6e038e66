package textfile

import (
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"strings"
)

// ExpandHome replaces a leading "~" or "~user" with that home directory, as a shell would. Shells
// do not expand it in --flag=~/x or in quotes, and never see it in a file. On error the path is
// returned unchanged.
func ExpandHome(path string) (string, error) {
	if !strings.HasPrefix(path, "~") {
		return path, nil
	}
	name, _, _ := strings.Cut(filepath.ToSlash(path[1:]), "/")
	rest := path[1+len(name):]
	if name != "" {
		if u, err := user.Lookup(name); err == nil {
			return u.HomeDir + rest, nil
		}
		return path, nil // An ordinary name, such as "~old.csv".
	}
	home, err := os.UserHomeDir()
	if err != nil {
		return path, fmt.Errorf("cannot expand ~ in %q: %w; specify the full path", path, err)
	}
	return home + rest, nil
}
