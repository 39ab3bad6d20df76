//go:build dstsim

package linked

import (
	"runtime/debug"
	_ "unsafe" // for go:linkname
)

//go:linkname rtPrograms runtime.dst_programs
func rtPrograms() int

//go:linkname rtProgram runtime.dst_program
func rtProgram(i int) (names []string, path, buildInfo string, main func())

// RealFile returns the path of the source file at pc, given the name that package runtime has
// reported for it. They differ in a simulated process, which sees import paths.
//
//go:linkname RealFile runtime.dst_realFile
func RealFile(pc uintptr, file string) string

// CoveredPackage describes the package whose coverage counters have the ID i+1. Meta is nil if there is
// none yet, and dir is "" in the standard library. Boots counts how often programs have initialized it.
//
//go:linkname CoveredPackage runtime.dst_coveredPackage
func CoveredPackage(i int) (meta []byte, dir string, boots uint64)

// CoverageCounters returns the memory that holds the coverage counters of all processes.
//
//go:linkname CoverageCounters runtime.dst_coverageCounters
func CoverageCounters() []uint32

func load() (list []*Program, others *Program) {
	others = Test
	for i := 1; i < rtPrograms(); i++ {
		names, path, text, main := rtProgram(i)
		if len(names) == 0 {
			others = &Program{Index: i}
			continue
		}
		info, err := debug.ParseBuildInfo(text)
		if err != nil {
			panic("dst: the build information of " + path + ": " + err.Error())
		}
		list = append(list, &Program{Index: i, Names: names, Path: path, Build: info, Main: main})
	}
	return list, others
}
