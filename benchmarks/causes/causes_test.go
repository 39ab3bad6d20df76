package main

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/dstkit/dst/benchmarks/internal/lab"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

func TestSeedCountsForItsFirstFailure(t *testing.T) {
	s := system{Labels: []label{{"data loss", regexp.MustCompile("lost|missing")}}}
	got := s.count(sweep{Seeds: []report.Seed{
		{},
		{Failures: []event.Failure{{Message: "lost write"}}},
		{Failures: []event.Failure{{Message: "missing entry"}, {Message: "leak"}}},
		{Failures: []event.Failure{{Message: "timeout 17"}}},
		{Failures: []event.Failure{{Message: "timeout 4"}}},
	}})
	want := tally{Seeds: 5, Causes: map[string]int{"data loss": 2, "unlabelled: timeout": 2}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("tally (-want +got):\n%s", diff)
	}
}

func TestLabelsTellPanicsApart(t *testing.T) {
	s := system{Labels: []label{{"in a", regexp.MustCompile(`a\.go:1`)}, {"in b", regexp.MustCompile(`b\.go:2`)}}}
	got := s.causeOf(event.Failure{Kind: event.Panic, Message: "nil dereference", Place: event.Frame{File: "b.go", Line: 2}})
	if got != "in b" {
		t.Errorf("got the cause %q, want the one in b", got)
	}
}

func TestPageHasTheResults(t *testing.T) {
	systems, err := loadSystems(".")
	if err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile("README.md")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(page), lab.Marked("go run ./"+home, tables(systems))) {
		t.Errorf("README.md is out of date; run go run ./%s -table", home)
	}
}
