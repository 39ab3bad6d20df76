package chaos

import (
	"strings"
	"testing"

	"github.com/dstkit/dst/sched"
)

type fakeHost struct {
	Host
	name string
}

func (h *fakeHost) String() string { return h.name }

// The links that a partition cuts form the shape that its text names.
func TestPartitionShapes(t *testing.T) {
	seen := map[string]bool{}
	for n := 2; n <= 6; n++ {
		var hosts []Host
		for i := range n {
			hosts = append(hosts, &fakeHost{name: string(rune('a' + i))})
		}
		for k := range uint64(300) {
			e := &Engine{sim: sched.New(1), named: hosts, config: Config{Down: n / 2, Split: k%2 == 0}}
			d := e.draws("test", k)
			order := shuffled(d, hosts)
			f := &fault{e: e, order: order}
			partition(f, d)
			cut := map[link]bool{}
			for _, l := range f.links {
				if l[0] == l[1] || cut[l] {
					t.Fatalf("%q cuts %s > %s, or twice", f.Text, l[0], l[1])
				}
				cut[l] = true
			}
			reached, back := make([]int, n), 0 // peers that each host reaches; links cut in both directions
			for i, a := range names(order) {
				for _, b := range names(order) {
					if a != b && !cut[link{a, b}] && !cut[link{b, a}] {
						reached[i]++
					}
					if cut[link{a, b}] && cut[link{b, a}] {
						back++
					}
				}
			}
			ok := false
			shape := ""
			switch {
			case strings.Contains(f.Text, "bridge"):
				shape = "bridge"
				ok = reached[0] == n-1 && back == len(cut) && 2*(1+reached[n-1]) >= n && reached[1] < n-1
			case strings.Contains(f.Text, "ring"):
				shape = "ring"
				ok = back == len(cut)
				for _, r := range reached {
					ok = ok && r == 2
				}
			case strings.Contains(f.Text, "one-way"):
				shape = "one way"
				ok = back == 0 && len(cut) > 0
			case strings.Contains(f.Text, "each other"):
				shape = "all alone"
				ok = back == n*(n-1)
			default:
				shape = "two sides"
				few := len(cut) / 2 // m*(n-m)
				for m := 1; m <= n/2; m++ {
					ok = ok || few == m*(n-m) && reached[0] == m-1 && reached[n-1] == n-m-1
				}
			}
			if !ok {
				t.Fatalf("of %d hosts, %q cuts %d links, %d of them back too; hosts reach %v others", n, f.Text, len(cut), back, reached)
			}
			seen[shape] = true
		}
	}
	if len(seen) != 5 {
		t.Errorf("there were the shapes %v, want 5", seen)
	}
}
