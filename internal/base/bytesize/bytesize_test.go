package bytesize

import "testing"

func TestFormatUsesDecimalUnits(t *testing.T) {
	for n, want := range map[uint64]string{
		0: "0 B", 999: "999 B", 1000: "1.0 kB", 1e6: "1.0 MB", 64 << 20: "67.1 MB", 1e9: "1.0 GB", 25e11: "2500.0 GB",
	} {
		if got := Format(n); got != want {
			t.Errorf("%d bytes are %q, want %q", n, got, want)
		}
	}
}

func TestMiBRoundsToTheNearest(t *testing.T) {
	for n, want := range map[int64]string{
		0: "0 MiB", 1<<19 - 1: "0 MiB", 1 << 19: "1 MiB", 64 << 20: "64 MiB", 64e6: "61 MiB", 8 << 30: "8192 MiB",
	} {
		if got := MiB(n); got != want {
			t.Errorf("%d bytes are %q, want %q", n, got, want)
		}
	}
}
