//go:build dstsim

package docker

import (
	"fmt"
	"os"
	"slices"
)

// addCommands provides docker and docker-compose, since tests run these to see whether Docker is there.
func (e *engine) addCommands() {
	refuse := func(feature string) int {
		fmt.Fprintln(os.Stderr, e.lacks(feature))
		return 1
	}
	e.stage.World.Program("/usr/bin/docker-compose", func() int { return refuse(compose) })
	e.stage.World.Program("/usr/bin/docker", func() int {
		switch command := append(os.Args, "version")[1]; {
		case slices.Contains([]string{"version", "--version", "-v", "info"}, command):
			fmt.Println("Docker version " + release)
			return 0
		case command == "compose":
			return refuse(compose)
		default:
			return refuse(fmt.Sprintf("the command \"docker %s\"; it serves only the API", command))
		}
	})
}
