package protocol

import (
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/fault/point"
)

func TestObstacles(t *testing.T) {
	const update = "UPDATE t SET n = $1"
	var (
		postgres = []string{">" + pgStart, "<" + pgReady}
		mysql    = []string{"<" + myHello, ">" + myLogin, "<" + myDone, ">" + my(0, "\x16"+update), "<" + myReady}
		query    = pg('Q', update+"\x00")
		extended = pgParse("", update) + pgExecute("", "1")
		longData = ">" + my(0, "\x18\x07\x00\x00\x00\x00\x00data")
	)
	withAttributes := []string{mysql[0], ">" + strings.Replace(myLogin, "\x3b\x01", "\x3b\x09", 1), mysql[2]}
	for name, c := range map[string]struct {
		opening, writes []string
		want            string
	}{
		"query":              {postgres, []string{">" + query}, ""},
		"batch":              {postgres, []string{">" + extended + extended + pgSync}, ""},
		"rollback":           {postgres, []string{">" + pg('Q', "rollback to s\x00")}, "rollback"},
		"no Sync":            {postgres, []string{">" + extended}, "one write"},
		"two requests":       {postgres, []string{">" + query + query}, "pipelined"},
		"pending response":   {postgres, []string{">" + query, ">" + query}, "pipelined"},
		"split":              {postgres, []string{">" + query[:9], ">" + query[9:]}, "one write"},
		"prepared":           {mysql, []string{">" + myExecute}, ""},
		"long data":          {mysql, []string{longData, ">" + myExecute}, "maxAllowedPacket"},
		"consumed long data": {mysql, []string{longData, ">" + myExecute, "<" + myDone, ">" + myExecute}, ""},
		"attributes":         {withAttributes, []string{">" + my(0, "\x03\x00\x01"+update)}, "attributes"},
	} {
		var n Namer
		for _, w := range append(c.opening, c.writes...) {
			n.Name(w[0] == '>', len(w)-1, &payload{data: []byte(w[1:])})
		}
		if got := n.Obstacle(); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestDelay(t *testing.T) {
	first := pgParse("", "UPDATE a SET n = $1") + pgExecute("", "1")
	batch := first + pgParse("", "UPDATE b SET n = $1") + pgExecute("", "1") + pgSync
	var n Namer
	for _, w := range []string{">" + pgStart, "<" + pgReady, ">" + batch} {
		n.Name(w[0] == '>', len(w)-1, &payload{data: []byte(w[1:])})
	}
	r := n.Reject(point.Timeout)
	if r.Delay([]byte(batch), 1); string(r.Request) != first+pgParse("", "FAIL")+pgSync {
		t.Errorf("the server gets %q, want the first statement and then an error", r.Request)
	}
	done, ready := pg('C', "UPDATE 1\x00"), pg('Z', "I")
	if got := r.Response([]byte(done + pg('E', "C42601\x00\x00") + ready)); string(got) != done+string(r.message)+ready {
		t.Errorf("the client gets %q, want the first result and then the timeout", got)
	}
}
