package seam

// memoryPatches give each simulated process package variables of its own. See
// files/runtime/dst_memory.go.txt.
func memoryPatches() []Patch {
	return []Patch{
		{File: "runtime/runtime2.go", Edits: []Edit{
			// The compiler knows the place of this field.
			{In: "type g struct {", Find: "\tsched     gobuf\n", Replace: "\tdstMemory uintptr // how far its process's package variables are from the program's\n$0"},
		}},
		{File: "runtime/proc.go", Edits: []Edit{
			{In: "func main()", Find: "\tdoInit(runtime_inittasks)", Replace: "\tdstKeepImage()\n$0"},
		}},
		// Package time counts monotonic time from its own start. Here that is the same instant in
		// all processes, so that one can compare its time with that of another.
		{File: "time/time.go", Edits: []Edit{
			{Find: "var startNano int64 = runtimeNano() - 1\n", Replace: "var startNano int64 = 1767225600*1e9 - 1\n"},
		}},
		// Outside of hosts, local time is UTC, whatever time zone the machine is in.
		{File: "time/zoneinfo_unix.go", Edits: []Edit{
			{In: "func initLocal()", Find: "\ttz, ok := ", Replace: "\tif !dstInProcess() {\n\t\tlocalLoc.name = \"UTC\"\n\t\treturn\n\t}\n$0"},
		}},
	}
}

// bootPatches make the variables of a process smaller, or faster to initialize.
func bootPatches() []Patch {
	return feature{"processes boot more slowly", []string{"internal/godebug/dst.go"}}.of([]Patch{
		{File: "encoding/base64/base64.go", Edits: []Edit{
			sharedValue("StdEncoding", "dstStd"), sharedValue("RawStdEncoding", "dstRawStd"),
			sharedValue("URLEncoding", "dstURL"), sharedValue("RawURLEncoding", "dstRawURL"),
		}},
		{File: "internal/godebug/godebug.go", Edits: []Edit{{Find: "var cache sync.Map", Replace: "var cache dstSettings"}}},
		{File: "math/big/natconv.go", Edits: []Edit{
			{Find: "table [64]divisor", Replace: "table *[64]divisor"},
			{Find: "\t\tcacheBase10.Lock()\n", Replace: "$0\t\tif cacheBase10.table == nil {\n\t\t\tcacheBase10.table = new([64]divisor)\n\t\t}\n"},
		}},
	}...)
}

// sharedValue moves the initial value of a variable to a new one, which the compiler's tables.go
// has to list. Each process can still assign to the original.
func sharedValue(name, table string) Edit {
	return Edit{Find: "var " + name + " = ", Replace: "$0" + table + "\nvar " + table + " = "}
}
