//go:build !unix

package command

import "os"

// takeStreams returns standard input and output. For code that uses os.Stdin and os.Stdout, the
// input is empty from then on, and the output is standard error.
func takeStreams() (in, out *os.File, err error) {
	empty, err := os.Open(os.DevNull)
	if err != nil {
		return nil, nil, err
	}
	in, out = os.Stdin, os.Stdout
	os.Stdin = empty
	os.Stdout = os.Stderr
	return in, out, nil
}
