package parquettext

import (
	"bytes"
	"io"
	"testing"
	"time"

	"github.com/parquet-go/parquet-go"

	"github.com/simnode/simnode/internal/base/warning"
)

func TestColumnsWithWrongDatesAreRefused(t *testing.T) {
	type row struct {
		Opens int64 `parquet:"opens,timestamp(millisecond)"`
		Month int64 `parquet:"month"`
	}
	const (
		seconds = `{"columns": [{"name": "opens", "numpy_type": "datetime64[s]"}], "creator": {"library": "fastparquet"}}`
		periods = `{"columns": [{"name": "month", "numpy_type": "period[M]"}]}`
	)
	date := time.Date(2024, 3, 1, 8, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		pandas   string
		opens    int64
		refusals int
	}{{seconds, date.UnixMilli(), 0}, {seconds, date.UnixMilli() / 1000, 1}, {periods, 0, 1}} {
		var data bytes.Buffer
		if err := parquet.Write(&data, []row{{c.opens, 650}}, parquet.KeyValueMetadata("pandas", c.pandas)); err != nil {
			t.Fatal(err)
		}
		table, f := Open(io.NewSectionReader(bytes.NewReader(data.Bytes()), 0, int64(data.Len())), 1<<20)
		if f != nil {
			t.Fatal(f)
		}
		if len(table.Doubts) != c.refusals || (c.refusals > 0 && table.Doubts[0].Code != warning.Refused) {
			t.Errorf("%+v: got the doubts %+v", c, table.Doubts)
		}
	}
}
