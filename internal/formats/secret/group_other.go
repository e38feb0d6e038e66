//go:build !unix

package secret

import "io/fs"

func newFilesHaveGroupOf(fs.FileInfo, string) bool { return false }
