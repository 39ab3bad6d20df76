package report

import (
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/fault/point"
)

// Folding bounds the number of points if a program uses arbitrary words in names. The names form a
// tree, with a level for each part. If too many words follow one prefix, AnyWord replaces them all,
// which merges their subtrees.
//
// The result must not depend on the order of merging. Each condition for folding therefore stays
// true when names are added, and AnyWord records that one was met. A choice among all of
// point.Generalizations would depend on which names came first.

// AnyWord stands for the many words that were folded. A "*" cannot serve, because it also stands
// for a number: "/data/*" is no reason to fold "/data/LOCK".
const AnyWord = "{any}"

const (
	maxHosts = 256
	maxWords = 32   // after one prefix
	maxNames = 4096 // for one operation of a host, if the words at several levels multiply
	maxParts = 16   // the last part holds the rest of a name
)

// The levels of the tree.
const (
	hostLevel = iota
	kindLevel // the operation and the role
	peerLevel
	subjectLevel // and those after it
)

// A part is a word of a name, with the separator before it. An empty word is never folded.
type part struct{ separator, word string }

// A branch is a point whose name is split into parts.
type branch struct {
	*Point
	parts     []part
	continued bool
}

// Folded reports whether the point stands for many.
func (p *Point) Folded() bool { return strings.Contains(p.String(), AnyWord) }

// fold returns a sorted list in which names are folded and equal ones are added. It modifies list.
func fold(list []Point) (folded []Point) {
	branches := make([]branch, len(list))
	for i := range list {
		branches[i] = split(&list[i])
	}
	foldLevel(branches, hostLevel, maxNames)
	compare := func(a, b Point) int {
		if a.Name != b.Name {
			return a.Compare(b.Name)
		}
		return falseFirst(a.Fixed, b.Fixed)
	}
	slices.SortFunc(list, compare)
	for i, p := range list {
		if i == 0 || compare(list[i-1], p) != 0 {
			folded = append(folded, Point{Name: p.Name, Fixed: p.Fixed})
		}
		folded[len(folded)-1].add(p)
	}
	return folded
}

// foldLevel folds branches that agree in the parts before level. Room is their share of maxNames.
func foldLevel(branches []branch, level, room int) {
	branches = slices.DeleteFunc(branches, func(b branch) bool { return len(b.parts) <= level })
	words := map[string]bool{}
	for _, b := range branches {
		if word := b.parts[level].word; word != "" {
			words[word] = true
		}
	}
	width, limit := max(len(words), 1), max(min(maxWords, room), 1)
	if level == hostLevel {
		limit = maxHosts
	} else if level > subjectLevel && words["*"] {
		limit = min(limit, point.MaxSiblings) // a run has taken this word to be variable
	}
	if width > limit || words[AnyWord] {
		width = maxWords // at least what it was before, so that room never grows
		for i := range branches {
			branches[i].replace(level)
		}
	}
	if level > hostLevel {
		room /= width
	}
	children := map[part][]branch{}
	for _, b := range branches {
		children[b.parts[level]] = append(children[b.parts[level]], b)
	}
	for _, child := range children {
		foldLevel(child, level+1, room)
	}
}

// split splits a name at the separators of point.Generalizations. A fixed subject has no parts.
func split(p *Point) branch {
	rest, continued := strings.CutSuffix(p.Subject, point.Continued)
	parts := []part{hostLevel: {word: p.Host}, kindLevel: {separator: p.Op.String() + string(p.Role)}, peerLevel: {word: p.Peer}}
	for separator := ""; !p.Fixed; {
		end := strings.IndexAny(rest, "/ ")
		if end < 0 || len(parts) == maxParts-1 {
			parts = append(parts, part{separator, rest})
			break
		}
		parts = append(parts, part{separator, rest[:end]})
		separator, rest = rest[end:end+1], rest[end+1:]
	}
	return branch{p, parts, continued}
}

// replace puts AnyWord in place of a word of the name.
func (b branch) replace(level int) {
	if word := b.parts[level].word; word == "" || word == AnyWord {
		return
	}
	b.parts[level].word = AnyWord
	b.Host, b.Peer = b.parts[hostLevel].word, b.parts[peerLevel].word
	if level >= subjectLevel {
		b.Subject = ""
		for _, p := range b.parts[subjectLevel:] {
			b.Subject += p.separator + p.word
		}
		if b.continued {
			b.Subject += point.Continued
		}
	}
}
