package dbwire

import "encoding/binary"

// A Cell is a value of a row, in the text format.
type Cell struct {
	Text string
	Null bool
}

// PostgresRow decodes the content of a DataRow message.
func PostgresRow(f Fields) (cells []Cell) {
	const null = 1<<32 - 1
	for f.Bytes(2); len(f) >= 4; { // the number of columns, and then a length before each
		if size := binary.BigEndian.Uint32(f.Bytes(4)); size == null {
			cells = append(cells, Cell{Null: true})
		} else {
			cells = append(cells, Cell{Text: string(f.Bytes(int(size)))})
		}
	}
	return cells
}

// MySQLRow decodes the payload of a row of the text protocol.
func MySQLRow(f Fields) (cells []Cell) {
	const null = 0xfb
	for len(f) > 0 {
		isNull := f[0] == null
		cells = append(cells, Cell{string(f.Counted()), isNull})
	}
	return cells
}
