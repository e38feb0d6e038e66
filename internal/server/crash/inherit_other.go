//go:build !unix

package crash

// closeOnExec is never called, since nodes run only on Unix.
func closeOnExec(int) {}
