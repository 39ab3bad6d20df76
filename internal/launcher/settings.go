package launcher

import (
	"cmp"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/platform"
	"github.com/dstkit/dst/internal/gocmd"
)

// The launcher's environment variables.
const (
	engineVariable = "DST_CONTAINER"
	imageVariable  = "DST_CONTAINER_IMAGE"
	flagsVariable  = "DST_CONTAINER_FLAGS"
)

const defaultImage = "debian:bookworm-slim"

// engines are in the order of preference.
var engines = []string{"docker", "podman"}

// Settings select and configure the container.
type Settings struct {
	engines []string // the candidates
	image   string   // "" for the default
	flags   []string // of the engine's run command
	prefix  []string // the assignments that a rerun command needs
}

// Selected returns the settings if commands are to run in a container, and otherwise nil.
func Selected() (*Settings, error) { return selected(os.Getenv, runtime.GOOS, runtime.GOARCH) }

func selected(getenv func(string) string, goos, goarch string) (*Settings, error) {
	s := &Settings{engines: engines, image: getenv(imageVariable)}
	switch value := getenv(engineVariable); {
	case value == "off" || value == "0" || value == "" && !platform.Launches(goos):
		return nil, nil
	case goos == "windows":
		return nil, fmt.Errorf("%s: containers are not supported on Windows; %s", engineVariable, platform.Remedy(goos, goarch))
	case slices.Contains(engines, value):
		s.engines = []string{value}
	case value != "" && value != "on" && value != "1":
		return nil, gocmd.UsageError(fmt.Sprintf("%s: expected on, docker, podman or off, found %q", engineVariable, value))
	}
	if strings.HasPrefix(s.image, "-") || strings.ContainsAny(s.image, " \t\r\n") {
		return nil, gocmd.UsageError(fmt.Sprintf("%s: expected the name of an image, such as %s, found %q", imageVariable, defaultImage, s.image))
	}
	var err error
	if s.flags, err = gocmd.SplitWords(getenv(flagsVariable)); err != nil {
		return nil, gocmd.UsageError(fmt.Sprintf("%s: %v", flagsVariable, err))
	}
	if len(s.flags) > 0 && !strings.HasPrefix(s.flags[0], "-") {
		return nil, gocmd.UsageError(fmt.Sprintf("%s: expected flags of docker run or podman run, found %q", flagsVariable, s.flags[0]))
	}
	for _, name := range []string{engineVariable, imageVariable} {
		if value := getenv(name); value != "" {
			s.prefix = append(s.prefix, name+"="+value)
		}
	}
	return s, nil
}

func (s *Settings) base() string { return cmp.Or(s.image, defaultImage) }

// flagsNamed returns those of the user's flags that have one of the names, with their values.
func (s *Settings) flagsNamed(names ...string) (words []string) {
	for i, word := range s.flags {
		if name, _, joined := strings.Cut(word, "="); slices.Contains(names, name) {
			if words = append(words, word); !joined && i+1 < len(s.flags) {
				words = append(words, s.flags[i+1])
			}
		}
	}
	return words
}

// buildFlags returns those of the user's flags that a build of an image understands too.
func (s *Settings) buildFlags(e engine) []string {
	names := []string{"--ulimit", "--network", "--platform", "--add-host"}
	if e.String() == "podman" {
		names = append(names, "--runtime")
	}
	return s.flagsNamed(names...)
}
