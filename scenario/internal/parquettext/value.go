package parquettext

import (
	"encoding/binary"
	"fmt"
	"math"
	"math/big"
	"strconv"
	"strings"
	"time"

	"github.com/parquet-go/parquet-go/deprecated"
	"github.com/parquet-go/parquet-go/format"

	"github.com/simnode/simnode/internal/formats/csvtext"
)

// maxDecimalBytes and maxDecimalScale admit the widest decimals in use, which have 76 digits.
const (
	maxDecimalBytes = 32
	maxDecimalScale = 76
)

const otherType = "has a type that tables do not support"

func newColumn(e *format.SchemaElement, chunk int) Column {
	c := Column{
		Name:     e.Name,
		stored:   e.Type.V,
		width:    storedWidth(e),
		optional: e.RepetitionType.V == format.Optional,
		chunk:    chunk,
	}
	if !e.Type.Valid || e.NumChildren.V > 0 || e.RepetitionType.V == format.Repeated {
		c.Unreadable = "is nested: it contains lists, maps or structs"
		return c
	}
	c.chooseWriter(logicalType(e))
	if c.write == nil {
		c.Unreadable = otherType
	}
	return c
}

func storedWidth(e *format.SchemaElement) int {
	switch e.Type.V {
	case format.Boolean:
		return 1
	case format.Int32, format.Float:
		return 4
	case format.Int64, format.Double:
		return 8
	case format.Int96:
		return 12
	case format.FixedLenByteArray:
		return max(int(e.TypeLength.V), 0)
	}
	return 0
}

// logicalType returns the meaning of the values, which older programs give as a converted type.
// The result is nil if the file gives no meaning.
func logicalType(e *format.SchemaElement) any {
	if e.LogicalType.Value != nil || !e.ConvertedType.Valid {
		return e.LogicalType.Value
	}
	milli := format.TimeUnit{Value: &format.MilliSeconds{}}
	micro := format.TimeUnit{Value: &format.MicroSeconds{}}
	switch e.ConvertedType.V {
	case deprecated.UTF8, deprecated.Enum, deprecated.Json:
		return &format.StringType{}
	case deprecated.Decimal:
		return &format.DecimalType{Scale: e.Scale.V}
	case deprecated.Date:
		return &format.DateType{}
	case deprecated.TimeMillis:
		return &format.TimeType{Unit: milli}
	case deprecated.TimeMicros:
		return &format.TimeType{Unit: micro}
	case deprecated.TimestampMillis:
		return &format.TimestampType{IsAdjustedToUTC: true, Unit: milli}
	case deprecated.TimestampMicros:
		return &format.TimestampType{IsAdjustedToUTC: true, Unit: micro}
	case deprecated.Uint8, deprecated.Uint16, deprecated.Uint32, deprecated.Uint64:
		return &format.IntType{}
	case deprecated.Int8, deprecated.Int16, deprecated.Int32, deprecated.Int64:
		return &format.IntType{IsSigned: true}
	}
	return e.ConvertedType.V
}

// chooseWriter sets write, unless the column's type has no text.
func (c *Column) chooseWriter(logical any) {
	whole := c.stored == format.Int32 || c.stored == format.Int64
	array := c.stored == format.ByteArray || (c.stored == format.FixedLenByteArray && c.width > 0)
	switch t := logical.(type) {
	case nil, *format.NullType, *format.StringType, *format.EnumType, *format.JsonType:
		_, c.isNull = t.(*format.NullType)
		c.write, c.IsText = plainWriter(c.stored), array
		c.Kind = plainKind(c.stored)
		if array {
			c.write = appendQuoted
		} else if c.stored == format.Int96 {
			c.instant, c.isUTC = sparkInstant, true
			c.setZone(time.UTC)
		}
	case deprecated.ConvertedType:
		if t == deprecated.Interval && c.stored == format.FixedLenByteArray && c.width == 12 {
			c.write, c.Tick = appendInterval, time.Millisecond
		}
	case *format.UUIDType:
		if c.width == 16 {
			c.write = func(text, v []byte) []byte {
				return fmt.Appendf(text, "%x-%x-%x-%x-%x", v[:4], v[4:6], v[6:8], v[8:10], v[10:])
			}
		}
	case *format.IntType:
		if whole && t.IsSigned {
			c.write = plainWriter(c.stored)
			c.Kind = Int
		} else if whole {
			c.write = func(text, v []byte) []byte { return strconv.AppendUint(text, storedBits(v), 10) }
		}
	case *format.DecimalType:
		if (whole || array) && t.Scale >= 0 && t.Scale <= maxDecimalScale {
			c.write = func(text, v []byte) []byte { return appendDecimal(text, v, whole, int(t.Scale)) }
		}
	case *format.DateType:
		if c.stored == format.Int32 {
			c.write = func(text, v []byte) []byte {
				return time.Unix(storedInt(v)*secondsPerDay, 0).UTC().AppendFormat(text, time.DateOnly)
			}
		}
	case *format.TimeType:
		if unix := unixIn(t.Unit); whole && unix != nil {
			c.clockTick = unix(1).Sub(unix(0))
			c.write = func(text, v []byte) []byte {
				if storedInt(v) < 0 { // Formatting would show a time in the hour before.
					return append(text, "a negative time of day"...)
				}
				at := unix(storedInt(v)).UTC()
				// The hours are counted, so that 24:00:00 does not become the start of the day.
				return at.AppendFormat(fmt.Appendf(text, "%02d", at.Unix()/3600), ":04:05.999999999")
			}
		}
	case *format.TimestampType:
		if unix := unixIn(t.Unit); whole && unix != nil {
			c.instant = func(v []byte) time.Time { return unix(storedInt(v)) }
			c.setZone(nil)
			if c.isUTC = t.IsAdjustedToUTC; c.isUTC {
				c.setZone(time.UTC)
			}
		}
	}
}

// setZone writes timestamps with the offset that they have in a zone, or with none if that is nil.
func (c *Column) setZone(zone *time.Location) {
	instant := c.instant
	c.write = func(text, v []byte) []byte {
		at := instant(v).UTC()
		if zone == nil {
			return at.AppendFormat(text, "2006-01-02T15:04:05.999999999")
		}
		if _, offset := at.In(zone).Zone(); offset%60 == 0 { // The text has no seconds of an offset.
			at = at.In(zone)
		}
		return at.AppendFormat(text, time.RFC3339Nano)
	}
}

// sparkInstant reads an INT96: nanoseconds since midnight, and the Julian day.
func sparkInstant(v []byte) time.Time {
	const julian1970 = 2440588
	return time.Unix((storedInt(v[8:])-julian1970)*secondsPerDay, storedInt(v[:8]))
}

// appendDuration appends a count of ticks as pandas does, so that it has its own unit and cannot be
// taken for a time of day.
func appendDuration(text []byte, count int64, tick time.Duration) []byte {
	size := uint64(count)
	if count < 0 {
		text, size = append(text, '-'), -size
	}
	perDay := uint64(secondsPerDay * time.Second / tick)
	text = append(strconv.AppendUint(text, size/perDay, 10), " days "...)
	return time.Unix(0, int64(size%perDay)*int64(tick)).UTC().AppendFormat(text, "15:04:05.999999999")
}

// appendInterval appends an INTERVAL, which has months, days and milliseconds.
func appendInterval(text, v []byte) []byte {
	if storedInt(v[:4]) != 0 {
		return append(text, "an interval with months of no fixed length"...)
	}
	return appendDuration(text, storedInt(v[4:8])*secondsPerDay*1000+int64(storedBits(v[8:])), time.Millisecond)
}

const secondsPerDay = 24 * 60 * 60

// plainKind returns the kind of values that have no logical type. A float of 32 bits stands for its
// shortest decimal, so it needs its text.
func plainKind(t format.Type) Kind {
	switch t {
	case format.Int32, format.Int64:
		return Int
	case format.Double:
		return Float
	}
	return Other
}

// plainWriter returns the writer of values that have no logical type and are numbers or booleans.
func plainWriter(t format.Type) func(text, value []byte) []byte {
	switch t {
	case format.Boolean:
		return func(text, v []byte) []byte { return strconv.AppendBool(text, v[0] != 0) }
	case format.Int32, format.Int64:
		return func(text, v []byte) []byte { return strconv.AppendInt(text, storedInt(v), 10) }
	case format.Float:
		return func(text, v []byte) []byte {
			return appendShortest(text, float64(math.Float32frombits(uint32(storedBits(v)))), 32)
		}
	case format.Double:
		return func(text, v []byte) []byte { return appendShortest(text, math.Float64frombits(storedBits(v)), 64) }
	}
	return nil
}

// storedBits returns a value of 4 or 8 bytes.
func storedBits(v []byte) uint64 {
	if len(v) == 4 {
		return uint64(binary.LittleEndian.Uint32(v))
	}
	return binary.LittleEndian.Uint64(v)
}

func storedInt(v []byte) int64 {
	if len(v) == 4 {
		return int64(int32(storedBits(v)))
	}
	return int64(storedBits(v))
}

// appendShortest appends the shortest decimal that identifies x. Numbers of ordinary size have no
// exponent, because they may be codes or Unix times.
func appendShortest(text []byte, x float64, bits int) []byte {
	if size := math.Abs(x); size != 0 && (size < 1e-6 || size >= 1e21) {
		return strconv.AppendFloat(text, x, 'e', -1, bits)
	}
	return strconv.AppendFloat(text, x, 'f', -1, bits)
}

// appendDecimal appends a decimal, which is stored as an integer if whole is set, and otherwise in
// big-endian two's complement.
func appendDecimal(text, v []byte, whole bool, scale int) []byte {
	var n big.Int
	switch {
	case whole:
		n.SetInt64(storedInt(v))
	case len(v) > maxDecimalBytes:
		return fmt.Appendf(text, "a decimal of %d bytes", len(v))
	case len(v) > 0 && v[0] >= 0x80:
		n.Sub(n.SetBytes(v), new(big.Int).Lsh(big.NewInt(1), uint(8*len(v))))
	default:
		n.SetBytes(v)
	}
	digits, negative := strings.CutPrefix(n.String(), "-")
	if negative {
		text = append(text, '-')
	}
	if scale == 0 {
		return append(text, digits...)
	}
	digits = strings.Repeat("0", max(scale+1-len(digits), 0)) + digits
	return append(text, digits[:len(digits)-scale]+"."+digits[len(digits)-scale:]...)
}

// unixIn returns the function that turns a count of units since 1970 into a time, or nil.
func unixIn(unit format.TimeUnit) func(int64) time.Time {
	switch unit.Value.(type) {
	case *format.MilliSeconds:
		return time.UnixMilli
	case *format.MicroSeconds:
		return time.UnixMicro
	case *format.NanoSeconds:
		return func(n int64) time.Time { return time.Unix(0, n) }
	}
	return nil
}

// appendQuoted appends a string as a quoted cell. Line endings become \n, as they do in a CSV file.
func appendQuoted(text, v []byte) []byte {
	text = append(text, '"')
	for i, b := range v[:min(len(v), 2*csvtext.MaxRow)] { // The row of a truncated value is still too long.
		switch {
		case b == '"':
			text = append(text, '"', '"')
		case b != '\r':
			text = append(text, b)
		case i+1 == len(v) || v[i+1] != '\n':
			text = append(text, '\n')
		}
	}
	return append(text, '"')
}
