package platform

import (
	"strings"
	"testing"
)

func TestRemedy(t *testing.T) {
	for _, tt := range []struct {
		goos, goarch string
		supported    bool
		want         string
	}{
		{"linux", "amd64", true, "unset GOOS"},
		{"linux", "arm64", true, "unset GOOS"},
		{"linux", "386", false, "Linux on amd64 or arm64"},
		{"freebsd", "amd64", false, "in a container"},
		{"darwin", "arm64", false, "use dst test"},
		{"windows", "amd64", false, "wsl --install"},
	} {
		if got := Supported(tt.goos, tt.goarch); got != tt.supported {
			t.Errorf("Supported(%s, %s) = %v", tt.goos, tt.goarch, got)
		}
		if got := Remedy(tt.goos, tt.goarch); !strings.Contains(got, tt.want) {
			t.Errorf("Remedy(%s, %s) = %q, want %q in it", tt.goos, tt.goarch, got, tt.want)
		}
	}
}
