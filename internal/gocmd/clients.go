package gocmd

import (
	"cmp"
	"os"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/internal/gocmd/clients"
	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/seam"
)

// maxClientsFlag leaves room for other linker flags in an argument, which Linux limits to 128 KiB.
const maxClientsFlag = 100 << 10

// recordClients makes go test link the clients of the tests into the binaries that may report points.
// Unless the user has set up coverage, it also instruments the packages of the clients' methods.
func recordClients(t *seam.Toolchain, line Line, inherited Flags) Line {
	inv := Invocation{Flags: slices.Concat(inherited, line.Flags())}
	points := os.Getenv(dialect.Variable("points"))
	if flags := line.BinaryFlags(); flags.Has("dst.points") {
		points = cmp.Or(flags.Value("dst.points"), "true")
	}
	reportsNow := !slices.Contains([]string{"", "0", "false"}, points)
	mayReportLater := inv.Flags.Has("c", "o") && inv.Covers()
	if !reportsNow && !mayReportLater {
		return line
	}

	cmd := listCommand(t, line, "-deps", "-test", "-json="+clients.Fields)
	listed, _ := Decode[*clients.Package](Output(cmd)) // go test repeats its errors
	byTest := clients.Find(listed, func(path string) bool { return !InSimulator(path) })
	var packages []string
	for _, list := range byTest {
		for _, client := range list {
			for _, functions := range client.Methods {
				for _, f := range functions {
					packages = append(packages, f.Package)
				}
			}
		}
	}
	slices.Sort(packages)

	// Go's coverage tool does not read overlays, and -trimpath hides the source of dependencies.
	tags, _ := SplitTags(inv.Flags.Value("tags")) // setTags has checked them
	canCover := !inv.Flags.Has("overlay", "trimpath") && !slices.Contains(tags, linked.SwapTag)
	record := rerun.Clients{ByTest: byTest, AddsCoverage: canCover && !inv.Covers()}
	flag := record.Flag()
	if len(packages) == 0 || len(flag) > maxClientsFlag {
		return line
	}
	if record.AddsCoverage {
		line = line.prepend("-coverpkg=" + strings.Join(slices.Compact(packages), ","))
	}
	return addLinkerFlag(line, inherited, flag)
}
