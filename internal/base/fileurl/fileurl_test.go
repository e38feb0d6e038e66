package fileurl

import "testing"

func TestPathOnEachSystem(t *testing.T) {
	for _, c := range []struct{ system, address, want string }{
		{"windows", "file:///C:/x/a%20b", `C:\x\a b`},
		{"windows", "file:///c%3A/x", `c:\x`},
		{"windows", `file://C:\x`, `C:\x`},
		{"windows", "file:////server/share/x", `\\server\share\x`},
		{"windows", "file://x/y", ""},
		{"linux", "file:///C:/x", "/C:/x"},
		{"linux", "file:///a#b?c", "/a#b?c"},
		{"linux", "file://C:/x", ""},
		{"linux", "file:///%zz", ""},
		{"linux", "s3://bucket/x", ""},
	} {
		got, err := pathOn(c.system, c.address)
		if got != c.want || (err != nil) != (c.want == "") {
			t.Errorf("%s on %s is %q, want %q: %v", c.address, c.system, got, c.want, err)
		}
	}
}
