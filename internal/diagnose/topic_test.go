package diagnose

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/report"
)

func TestEveryTopicIsDefined(t *testing.T) {
	file, err := parser.ParseFile(token.NewFileSet(), "../report/diagnosis.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	var declared, defined []report.Topic
	for node := range ast.Preorder(file) {
		if spec, ok := node.(*ast.ValueSpec); ok {
			if kind, ok := spec.Type.(*ast.Ident); ok && kind.Name == "Topic" {
				name, _ := strconv.Unquote(spec.Values[0].(*ast.BasicLit).Value)
				declared = append(declared, report.Topic(name))
			}
		}
	}
	for _, topic := range topics {
		defined = append(defined, topic.name)
		if topic.leads == nil || topic.opening == "" {
			t.Errorf("%s has no rule or no wording for the headline", topic.name)
		}
	}
	slices.Sort(declared)
	if slices.Sort(defined); !slices.Equal(declared, defined) {
		t.Errorf("package report has the topics %q, and the table %q", declared, defined)
	}
}

// allEvidence returns evidence of every topic, proof and precision, at two times.
func allEvidence() (list []report.Evidence) {
	for _, topic := range topics {
		for _, proof := range []report.Proof{report.Required, report.Observed} {
			for _, vague := range []bool{false, true} {
				for at := range time.Duration(2) {
					list = append(list, report.Evidence{Topic: topic.name, Proof: proof, Vague: vague, At: at})
				}
			}
		}
	}
	return list
}

// The order is total if numbering the evidence agrees with the comparison of every pair.
func TestOrderIsTotal(t *testing.T) {
	list := allEvidence()
	slices.SortStableFunc(list, compareEvidence)
	ranks := make([]int, len(list))
	for i := 1; i < len(list); i++ {
		ranks[i] = ranks[i-1] - compareEvidence(list[i-1], list[i])
	}
	for i, a := range list {
		for j, b := range list {
			if got, want := compareEvidence(a, b), cmp.Compare(ranks[i], ranks[j]); got != want {
				t.Fatalf("comparing %+v with %+v gives %d, but their ranks give %d", a, b, got, want)
			}
		}
	}
}

func TestProofAndPrecisionNeverWeaken(t *testing.T) {
	for _, v := range allEvidence() {
		required, precise := v, v
		required.Proof, precise.Vague = report.Required, false
		if s := strengthOf(&v); s == 0 || strengthOf(&required) > s || strengthOf(&precise) > s {
			t.Errorf("%+v has the strength %d, but %d if required and %d if specific", v, s, strengthOf(&required), strengthOf(&precise))
		}
	}
}
