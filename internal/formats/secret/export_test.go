package secret

import "os"

// ServerTokenWithMode is ServerToken on a file system that gives every new file one mode.
func ServerTokenWithMode(mode os.FileMode) (string, error) {
	return serverToken(func(dir, pattern string) (*os.File, error) {
		file, err := os.CreateTemp(dir, pattern)
		if err != nil {
			return nil, err
		}
		return file, file.Chmod(mode)
	})
}
