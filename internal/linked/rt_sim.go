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

func load() (list []*Program) {
	for i := 1; i < rtPrograms(); i++ {
		names, path, text, main := rtProgram(i)
		info, err := debug.ParseBuildInfo(text)
		if err != nil {
			panic("dst: the build information of " + path + ": " + err.Error())
		}
		list = append(list, &Program{Index: i, Names: names, Path: path, Build: info, Main: main})
	}
	return list
}
