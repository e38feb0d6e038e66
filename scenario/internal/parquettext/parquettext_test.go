package parquettext

import (
	"bytes"
	"encoding/binary"
	"io"
	"strings"
	"testing"
)

func TestParquetTableWithEndlessMetadataIsRefused(t *testing.T) {
	for name, footer := range map[string]string{
		"a huge list":        "\x29\xfc\xff\xff\xff\xff\x07",
		"structs in structs": strings.Repeat("\xfc", 2*maxParts),
		"lists in lists":     "\xf9" + strings.Repeat("\x19", 1000),
	} {
		data := append(binary.LittleEndian.AppendUint32([]byte(magic+footer), uint32(len(footer))), magic...)
		_, f := Open(io.NewSectionReader(bytes.NewReader(data), 0, int64(len(data))), 1<<20)
		if f == nil || !strings.HasPrefix(f.Text, "the Parquet file ") {
			t.Errorf("%s: got flaw %v, want one about the Parquet file", name, f)
		}
	}
}
