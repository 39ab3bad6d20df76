package calibration_test

import (
	"flag"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/sweep/calibration"
)

const released = "testdata/version1.calls"

func TestRewritingLosesNothing(t *testing.T) {
	want, err := os.ReadFile(released)
	if err != nil {
		t.Fatal(err)
	}
	forms := map[string]string{
		"as written": string(want),
		"on Windows": "\ufeff" + strings.ReplaceAll(string(want), "\n", "\r\n"),
		"commented":  strings.NewReplacer("method Put\n\t# the key needs a bucket", "# the key needs a bucket\nmethod Put").Replace(string(want)),
		"as typed":   strings.ReplaceAll(string(want), "\n\t", "  \n\n    "),
	}
	for name, text := range forms {
		path := filepath.Join(t.TempDir(), "TestAPI.calls")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		profile, err := calibration.Read(path)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if err := calibration.Write(path, profile); err != nil {
			t.Fatal(err)
		}
		got, _ := os.ReadFile(path)
		if diff := cmp.Diff(string(want), string(got)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func values(depth int) *rapid.Generator[calls.Value] {
	return rapid.Custom(func(t *rapid.T) calls.Value {
		text := strconv.Quote(rapid.StringOf(rapid.RuneFrom([]rune("a#:=(\"`\n/ é"))).Draw(t, "text"))
		choices := []calls.Value{
			{Text: text}, {Text: "-1"}, {Text: "1e+06"}, {Text: "true"},
			{Kind: calls.Reference, Text: "v1_0", Path: ".Items[0].Tags[" + text + "]"},
		}
		if depth > 0 {
			inner := values(depth-1).Draw(t, "inner")
			field, entry := inner, inner
			field.Key = "Name"
			entry.Key = text
			choices = append(choices,
				calls.Value{Kind: calls.Function, Text: "[]byte", Elements: []calls.Value{inner}},
				calls.Value{Kind: calls.Function, Text: "examples[2]", Elements: []calls.Value{inner, inner}},
				calls.Value{Kind: calls.Composite, Text: "&pb.Pair[pb.Key]", Elements: []calls.Value{field}},
				calls.Value{Kind: calls.Composite, Text: "map[string]interface {}", Elements: []calls.Value{entry}},
			)
		}
		return rapid.SampledFrom(choices).Draw(t, "value")
	})
}

func TestCallsAreReadAsWritten(t *testing.T) {
	if err := flag.Set("rapid.seed", "1"); err != nil {
		t.Fatal(err)
	}
	rapid.Check(t, func(t *rapid.T) {
		want := calls.Call{
			Operation: rapid.IntRange(-1, 20).Draw(t, "operation"),
			Results:   rapid.SampledFrom([][]string{nil, {"v2_0", "_"}}).Draw(t, "results"),
			Receiver:  calls.Client,
			Method:    "Put",
			Args:      rapid.SliceOfN(values(3), 1, 3).Draw(t, "args"),
		}
		got, err := calibration.ParseLine(want.Line() + " # a comment")
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Fatalf("%s: %v (-want +got):\n%s", want.Line(), err, diff)
		}
	})
}

func TestBadCalls(t *testing.T) {
	for line, want := range map[string]string{
		"call one: client.Get()":    "expected a line such as",
		"call 1: Get()":             "expected a line such as",
		"call 1: client.Get(":       "expected a call in Go's syntax",
		"call 1: client.Get":        "expected a call with its arguments",
		"call 1: client.Get(1 + 2)": "expected a literal, a variable or a call, found `1 + 2`",
		"call 1: client.Get(f().X)": "found `f().X`",
	} {
		if _, err := calibration.ParseLine(line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got the error %v, want %q", line, err, want)
		}
	}
}
