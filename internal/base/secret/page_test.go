package secret_test

import (
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/base/secret"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/page"
)

func TestPage(t *testing.T) {
	s := secret.Find([]string{"KEY=MADEUP<KEY", "OTHER_KEY=querySelector"})
	for _, padding := range []int{0, 110 << 10} { // a large page is compressed
		var b strings.Builder
		r := &report.Report{Rerun: "MADEUP<KEY", LogTail: strings.Repeat(" ", padding)}
		if err := page.Write(&b, r); err != nil {
			t.Fatal(err)
		}
		got := s.Markup(b.String())
		if strings.Contains(got, "MADEUP") || !strings.Contains(got, `"rerun":"[redacted:KEY]"`) {
			t.Errorf("padding %d: the page has the secret", padding)
		}
		if strings.Contains(got, "OTHER_KEY") {
			t.Errorf("padding %d: the page's script has changed", padding)
		}
	}
}
