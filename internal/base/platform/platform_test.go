package platform

import (
	"os"
	"regexp"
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
		{"freebsd", "amd64", false, "virtual machine"},
		{"darwin", "arm64", false, "docker run"},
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

// The manual and the dev container agree with the commands that dst prints.
func TestManual(t *testing.T) {
	commands := regexp.MustCompile(`\((.*?)\)`).FindAllStringSubmatch(Remedy("windows", "amd64"), -1)
	if len(commands) != 2 {
		t.Fatalf("the remedy has the commands %q, want WSL's and Docker's", commands)
	}
	wsl, docker := commands[0][1], commands[1][1]
	image := docker[strings.LastIndex(docker, " ")+1:]
	for _, tt := range []struct{ file, want string }{
		{"docs/install.md", wsl},
		{"docs/install.md", docker},
		{".devcontainer/devcontainer.json", `"image": "` + image + `"`},
	} {
		text, err := os.ReadFile("../../../" + tt.file)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(text), tt.want) {
			t.Errorf("%s does not contain %s", tt.file, tt.want)
		}
	}
}
