package protocol

import (
	"encoding/hex"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/dbwire"
	"github.com/dstkit/dst/internal/event"
)

// myLength reads a length-encoded size or count.
func myLength(f *dbwire.Fields) int { return int(min(f.Variable(), dbwire.MySQLMaxPayload)) }

// The types of values that are not strings in the binary format.
const (
	myTiny      = 1
	myShort     = 2
	myLong      = 3
	myFloat     = 4
	myDouble    = 5
	myNull      = 6
	myTimestamp = 7
	myLongLong  = 8
	myInt24     = 9
	myDate      = 10
	myTime      = 11
	myDateTime  = 12
	myYear      = 13
)

var myIntegerSizes = map[byte]int{myTiny: 1, myShort: 2, myYear: 2, myLong: 4, myInt24: 4, myLongLong: 8}

// A myType describes a column or a parameter.
type myType struct {
	code     byte
	unsigned bool
	secret   bool // its name mentions a credential
}

// myColumnType reads a column definition. Its fields of fixed size are at the end.
func myColumnType(definition dbwire.Fields) myType {
	const tail, unsigned = 6, 0x20 // type, flags, decimals, filler
	names := definition.Bytes(max(len(definition)-tail, 0))
	return myType{byte(definition.Number(1)), definition.Number(2)&unsigned != 0, sqlSecret.Match(prefix(names, maxScan))}
}

// myValue reads a value in the binary format, and formats it.
func myValue(f *dbwire.Fields, t myType) (shown string, v event.Value) {
	exactly := func(s string) (string, event.Value) { return s, event.Value{Format: event.Textual, Text: s} }
	if size := myIntegerSizes[t.code]; size > 0 {
		n, unused := f.Number(size), 64-8*size
		if t.unsigned {
			return exactly(strconv.FormatUint(n, 10))
		}
		return exactly(strconv.FormatInt(int64(n)<<unused>>unused, 10))
	}
	switch t.code {
	case myNull:
		return "NULL", event.Value{Format: event.Null}
	case myFloat:
		return exactly(fmt.Sprint(math.Float32frombits(uint32(f.Number(4)))))
	case myDouble:
		return exactly(fmt.Sprint(math.Float64frombits(f.Number(8))))
	case myDate, myDateTime, myTimestamp:
		parts := dbwire.Fields(f.Counted())
		date := fmt.Sprintf("%04d-%02d-%02d", parts.Number(2), parts.Number(1), parts.Number(1))
		if len(parts) == 0 {
			return exactly(date)
		}
		return `"` + date + " " + myClock(&parts, 0) + `"`, event.Value{} // a time has many spellings
	case myTime:
		parts, sign := dbwire.Fields(f.Counted()), ""
		if parts.Number(1) != 0 {
			sign = "-"
		}
		return exactly(sign + myClock(&parts, parts.Number(4)))
	}
	b := f.Counted()
	switch s := string(prefix(b, maxScan)); {
	case !isText(s):
		v = event.Value{Format: event.Binary, Text: hex.EncodeToString([]byte(s))}
	case !strings.HasSuffix(s, " "): // whether trailing spaces count depends on the collation
		v = event.Value{Format: event.Textual, Text: s}
	}
	return quote(b), v
}

// myClock reads and formats hours, minutes, seconds and optional microseconds.
func myClock(f *dbwire.Fields, days uint64) string {
	s := fmt.Sprintf("%02d:%02d:%02d", 24*days+f.Number(1), f.Number(1), f.Number(1))
	if len(*f) > 0 {
		s += fmt.Sprintf(".%06d", f.Number(4))
	}
	return s
}

func bitSet(bitmap []byte, i int) bool { return i/8 < len(bitmap) && bitmap[i/8]>>(i%8)&1 != 0 }

// myParameters reads count values, and returns and formats those that are parameters of s. The values
// have names on a connection with query attributes.
func myParameters(f *dbwire.Fields, s *myStatement, count int, named bool) (shown string, values []event.Value) {
	const unsigned = 0x80
	if count == 0 {
		return "", nil
	}
	nulls := f.Bytes((count + 7) / 8)
	if f.Number(1) != 0 {
		for s.types = nil; len(s.types) < count && len(*f) > 0; {
			s.types = append(s.types, myType{code: byte(f.Number(1)), unsigned: f.Number(1)&unsigned != 0})
			if named {
				f.Counted()
			}
		}
	}
	var texts []string
	for i, t := range s.types[:min(len(s.types), 8*len(nulls))] {
		text, v := "NULL", event.Value{Format: event.Null}
		if s.long[uint64(i)] {
			text, v = "(long value)", event.Value{}
		} else if !bitSet(nulls, i) {
			text, v = myValue(f, t)
		}
		if i < s.parameters { // the others are attributes
			texts, values = append(texts, text), append(values, v)
		}
	}
	return joinValues(texts), values
}

// myRow formats the start of a row.
func myRow(f dbwire.Fields, columns []myType, binary bool) string {
	const textNull, unusedBits = 0xfb, 2
	var nulls []byte
	if binary {
		f.Bytes(1)
		nulls = f.Bytes((unusedBits + len(columns) + 7) / 8)
	}
	var values []string
	for i, t := range columns[:min(len(columns), maxValues+1)] {
		value := "NULL"
		switch {
		case bitSet(nulls, unusedBits+i):
		case binary:
			value, _ = myValue(&f, t)
		case len(f) > 0 && f[0] == textNull:
			f.Bytes(1)
		default:
			value = quote(f.Counted())
		}
		if t.secret {
			value = hidden
		}
		values = append(values, value)
	}
	return joinValues(values)
}

// maxValues is the number of parameters or columns that a message shows.
const maxValues = 16

func joinValues(values []string) string {
	if len(values) > maxValues {
		values = append(values[:maxValues:maxValues], "…")
	}
	return oneLine(strings.Join(values, ", "))
}
