package stub

import (
	"fmt"
	"strings"
	"testing"
	"unsafe"

	"github.com/dstkit/dst/internal/kernel/native/a64"
)

func TestCheckFeatures(t *testing.T) {
	const withKeys = a64.Features | pointerAuthentication
	for i, tt := range []struct {
		err  error
		want string
	}{
		{checkFeatures(4096, true, a64.Features, false), "<nil>"},
		{checkFeatures(4096, true, withKeys, true), "<nil>"},
		{checkFeatures(16384, true, withKeys, true), "pages of 4 KiB, found 16 KiB"},
		{checkFeatures(4096, false, withKeys, true), "48-bit addresses"},
		{checkFeatures(4096, true, 0x83, false), "instructions for AES"},
		{checkFeatures(4096, true, withKeys, false), "Linux 5.13"},
	} {
		if got := fmt.Sprint(tt.err); !strings.Contains(got, tt.want) {
			t.Errorf("case %d: got %q, want %q in it", i, got, tt.want)
		}
	}
}

// The offsets are those of uc_mcontext.regs and uc_mcontext.__reserved.
func TestContextLayout(t *testing.T) {
	if regs, records := unsafe.Offsetof(Context{}.Regs), unsafe.Offsetof(Context{}.Magic); regs != 184 || records != 464 {
		t.Errorf("the registers are at %d and the records at %d, want 184 and 464", regs, records)
	}
}
