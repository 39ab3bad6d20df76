package point

import "testing"

func TestLineNameIgnoresInlining(t *testing.T) {
	for function, want := range map[string]string{
		"github.com/hashicorp/raft.(*Raft).dispatchLogs":          "raft.go:dispatchLogs+4",
		"github.com/hashicorp/raft.(*Raft).dispatchLogs#program1": "raft.go:dispatchLogs+4",
		"example.com/kv.(*Map[...]).Put":                          "raft.go:Put+4",
		"example.com/kv.serve.func1":                              "raft.go:serve.func+4",
		"example.com/kv.serve.func1.2":                            "raft.go:serve.func+4",
		"main.main.serve.func3":                                   "raft.go:serve.func+4",
		"main.main.(*Node).serve.func3.gowrap1":                   "raft.go:serve.func+4",
		"example.com/kv.serve-range1":                             "raft.go:serve.func+4",
		"example.com/kv.init.0":                                   "raft.go:init+4",
		"example.com/kv.init.0.func1":                             "raft.go:init.func+4",
	} {
		if got := LineName("/src/raft.go", function, 4); got != want {
			t.Errorf("%s is named %s, want %s", function, got, want)
		}
	}
}

func TestLineNameIgnoresSwap(t *testing.T) {
	for file, want := range map[string]string{
		"node_dst.go": "node.go", "node_dst_linux.go": "node_linux.go", "node_dst_test.go": "node_test.go",
		"dst.go": "dst.go", "node_dstore.go": "node_dstore.go",
	} {
		if got := LineName("/src/"+file, "kv.put", 4); got != want+":put+4" {
			t.Errorf("a line of %s is named %s, want one of %s", file, got, want)
		}
	}
}

func TestLinePatterns(t *testing.T) {
	const name = "raft.go:dispatchLogs+14"
	for pattern, want := range map[string]bool{
		name: true, "dispatchLogs+14": true, "dispatchLogs+*": true, "raft.go:*+*": true, "*": true,
		"dispatchLogs+1": false, "Logs+14": false, "api.go:dispatchLogs+14": false,
	} {
		if err := CheckLine(pattern); err != nil || matchesLine(pattern, name) != want {
			t.Errorf("%s: want a match: %v; error: %v", pattern, want, err)
		}
	}
	for _, pattern := range []string{"", "raft.go:1248", "dispatchLogs", "dispatchLogs+x", "Raft.lead+4", "(*Raft).lead+4", "kv/kv.go:put+4", "put+04"} {
		if CheckLine(pattern) == nil {
			t.Errorf("%q is accepted", pattern)
		}
	}
}
