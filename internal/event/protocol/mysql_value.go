package protocol

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/dbwire"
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

// myValue reads and formats a value in the binary format.
func myValue(f *dbwire.Fields, t myType) string {
	if size := myIntegerSizes[t.code]; size > 0 {
		n, unused := f.Number(size), 64-8*size
		if t.unsigned {
			return strconv.FormatUint(n, 10)
		}
		return strconv.FormatInt(int64(n)<<unused>>unused, 10)
	}
	switch t.code {
	case myNull:
		return "NULL"
	case myFloat:
		return fmt.Sprint(math.Float32frombits(uint32(f.Number(4))))
	case myDouble:
		return fmt.Sprint(math.Float64frombits(f.Number(8)))
	case myDate, myDateTime, myTimestamp:
		v := dbwire.Fields(f.Counted())
		date := fmt.Sprintf("%04d-%02d-%02d", v.Number(2), v.Number(1), v.Number(1))
		if len(v) == 0 {
			return date
		}
		return `"` + date + " " + myClock(&v, 0) + `"`
	case myTime:
		v, sign := dbwire.Fields(f.Counted()), ""
		if v.Number(1) != 0 {
			sign = "-"
		}
		return sign + myClock(&v, v.Number(4))
	}
	return quote(f.Counted())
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

// myParameters reads count values of s, which have names on a connection with query attributes.
func myParameters(f *dbwire.Fields, s *myStatement, count int, named bool) (values []string) {
	const unsigned = 0x80
	if count == 0 {
		return nil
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
	for i, t := range s.types[:min(len(s.types), 8*len(nulls))] {
		switch {
		case s.long[uint64(i)]:
			values = append(values, "(long value)")
		case bitSet(nulls, i):
			values = append(values, "NULL")
		default:
			values = append(values, myValue(f, t))
		}
	}
	return values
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
			value = myValue(&f, t)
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
