// Package web is part of the engine, and is not meant for use outside simnode.
// Its API is kept compatible.
//
// It holds the page of the live view. Its source is TypeScript in src; dist is built from
// it by npm and committed, so that building simnode needs only Go.
package web

import (
	"embed"
	"io/fs"
)

//go:embed dist
var dist embed.FS

// Files returns index.html and the files that it loads.
func Files() fs.FS {
	files, _ := fs.Sub(dist, "dist") // the name is valid
	return files
}
