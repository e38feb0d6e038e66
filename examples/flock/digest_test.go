package main

import "testing"

// The digest is that of release 9c528e1.
func TestDigestStays(t *testing.T) {
	for _, regions := range []string{"1", "2", "16"} {
		s := run(t, "--set", "params.birds=10000", "--set", "params.side=3 km", "--end", "12 s", "--regions", regions)
		if s.Digest != "cded523409a63a23" {
			t.Errorf("%s regions: digest %s", regions, s.Digest)
		}
	}
}
