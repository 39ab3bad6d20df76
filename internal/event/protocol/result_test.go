package protocol

import "testing"

func TestResults(t *testing.T) {
	var (
		pgHead, pgRow, pgEnd = pg('T', "\x00\x00"), pg('D', "\x00\x00"), pg('C', "SELECT 2\x00") + pg('Z', "I")
		myHead, myRow, myEnd = my(1, "\x01") + my(2, "\x03def") + my(3, "\xfe\x00\x00\x02\x00"), my(4, "\x011"), my(6, "\xfe\x00\x00\x02\x00")
	)
	for name, c := range map[string]struct {
		read  func([]byte) Result
		write string
		want  Result
	}{
		"two rows":         {PostgresResult, pgHead + pgRow + pgRow + pgEnd, Result{SecondRow: len(pgHead + pgRow)}},
		"one row":          {PostgresResult, pgHead + pgRow + pgEnd, Result{}},
		"more to come":     {PostgresResult, pgHead + pgRow + pgRow, Result{}},
		"deadlock":         {PostgresResult, pg('E', "SERROR\x00C40P01\x00Mdeadlock detected\x00\x00"), Result{Error: "ERROR 40P01 deadlock detected", Deadlock: true}},
		"MySQL, two rows":  {MySQLResult, myHead + myRow + myRow + myEnd, Result{SecondRow: len(myHead + myRow)}},
		"MySQL, one row":   {MySQLResult, myHead + myRow + myEnd, Result{}},
		"MySQL, more":      {MySQLResult, myHead + myRow + myRow + myRow[:5], Result{}},
		"MySQL, deadlock":  {MySQLResult, my(1, "\xff\xbd\x04#40001Deadlock found"), Result{Error: "ERROR 1213: Deadlock found", Deadlock: true}},
		"MySQL, encrypted": {MySQLResult, "\x17\x03\x03\x00\x02\xff\xff", Result{}},
	} {
		if got := c.read([]byte(c.write)); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
