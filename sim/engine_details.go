package sim

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"strconv"
	"unsafe"

	"github.com/simnode/simnode/sim/internal/codec"
)

// With Program.TraceDetails, the Row of a handled event is UTF-8 text: a line with its payload as
// JSON, empty if it has none, and then the lines that its handler has logged.

// PayloadLine returns the first line of the Row of a traced event. payload points to the event's
// Body, or is the result of EventInfo.Decode for a large payload.
func (p *Program) PayloadLine(event uint16, payload unsafe.Pointer) []byte {
	if int(event) >= len(p.Events) || p.Events[event].Size == 0 {
		return nil
	}
	return appendJSON(nil, codec.Value(p.Events[event].codec.Type, payload))
}

// AppendLog appends a log line to the Row of a traced event.
func AppendLog(row []byte, line string) []byte { return append(append(row, '\n'), clipped(line)...) }

// Details splits the Row of a traced event into its payload and its log lines.
func (o *Observation) Details() (payload, log []byte) {
	payload, log, _ = bytes.Cut(o.Row, []byte("\n"))
	return payload, log
}

// appendJSON appends plain data as JSON. Unlike encoding/json, it includes unexported fields, calls
// none of the model's methods, and writes numbers that JSON cannot represent as strings.
func appendJSON(dst []byte, v reflect.Value) []byte {
	switch {
	case v.Kind() == reflect.Struct:
		return appendObject(dst, v)
	case v.Kind() == reflect.Array || v.Kind() == reflect.Slice:
		return appendArray(dst, v)
	case v.Kind() == reflect.String:
		return appendText(dst, v.String())
	case v.Kind() == reflect.Bool:
		return strconv.AppendBool(dst, v.Bool())
	case v.CanInt():
		return strconv.AppendInt(dst, v.Int(), 10)
	case v.CanUint():
		return strconv.AppendUint(dst, v.Uint(), 10)
	case v.CanFloat() && finite(v.Float()):
		return strconv.AppendFloat(dst, v.Float(), 'g', -1, v.Type().Bits())
	case v.CanFloat():
		return fmt.Appendf(dst, `"%g"`, v.Float())
	}
	return fmt.Appendf(dst, `"%g"`, v.Complex())
}

func appendObject(dst []byte, v reflect.Value) []byte {
	dst = append(dst, '{')
	empty := len(dst)
	for f, field := range v.Fields() {
		if f.Name == "_" {
			continue
		}
		if len(dst) > empty {
			dst = append(dst, ',')
		}
		dst = append(append(append(dst, '"'), f.Name...), '"', ':')
		dst = appendJSON(dst, field)
	}
	return append(dst, '}')
}

// appendArray writes bytes that hold text, padded with zeros as in tables, as a string.
func appendArray(dst []byte, v reflect.Value) []byte {
	if text, ok := textIn(v); ok {
		return appendText(dst, text)
	}
	dst = append(dst, '[')
	for i := range v.Len() {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = appendJSON(dst, v.Index(i))
	}
	return append(dst, ']')
}

func appendText(dst []byte, text string) []byte {
	quoted, _ := json.Marshal(text) // never fails for a string
	return append(dst, quoted...)
}
