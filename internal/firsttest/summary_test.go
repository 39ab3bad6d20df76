package firsttest

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/service/discover"
	"github.com/dstkit/dst/internal/service/observer"
)

func TestFailureOfSecondSeed(t *testing.T) {
	test := &Test{seen: new(discover.Observation), again: &discover.Observation{Failure: "deadlock"}}
	if got, want := test.Summary(), "did not serve under a second seed: deadlock"; !strings.Contains(got, want) {
		t.Errorf("got the summary %q, want it to contain %q", got, want)
	}
}

// serving returns a test that checks a request at each of some UDP addresses.
func serving(request observer.Request, addrs ...string) *Test {
	test := &Test{seen: new(discover.Observation)}
	for _, addr := range addrs {
		port := observer.Port{Network: "udp", Addr: netip.MustParseAddrPort(addr), Request: request}
		test.seen.Ports = append(test.seen.Ports, port)
		test.checks = append(test.checks, check{Port: port})
	}
	return test
}

func TestSummaryHasOneLineForEachPort(t *testing.T) {
	request := observer.Request{Name: "a datagram", Method: observer.Deliver}
	got := serving(request, "10.0.0.1:53", "127.0.0.1:54", "[::1]:53").Summary()
	want := "  serves    UDP port 53 accepts a datagram (no response), at 10.0.0.1:53 and [::1]:53\n" +
		"  serves    UDP port 54 accepts a datagram (no response), on loopback only\n"
	if got != want {
		t.Errorf("got the summary\n%swant\n%s", got, want)
	}
}

func TestSummaryClaimsNoProtocol(t *testing.T) {
	request := observer.Request{Name: "a STUN binding request", Method: observer.Exchange, Payload: []byte{0, 1}}
	got := serving(request, "0.0.0.0:6969").Summary()
	want := "  serves    UDP port 6969 returns some data for a STUN binding request (not decoded; it may be an error)\n"
	if got != want {
		t.Errorf("got the summary\n%swant\n%s", got, want)
	}
}

func TestSummaryMarksOmittedItems(t *testing.T) {
	test := &Test{seen: &discover.Observation{Missing: []string{"/a", "/b", "/c", "/d"}}}
	want := "  missing   /a\n  missing   … 2 others not shown …\n  missing   /d\n"
	if got := test.Summary(); got != want {
		t.Errorf("got the summary\n%swant\n%s", got, want)
	}
}
