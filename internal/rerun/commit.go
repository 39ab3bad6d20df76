package rerun

import "strings"

// commit is set by the linker: see [CommitFlag].
var commit string

const modifiedSuffix = "+"

// CommitFlag returns the linker flag that records the commit of a checkout without changes.
func CommitFlag(hash string) string { return "-X=github.com/dstkit/dst/internal/rerun.commit=" + hash }

// ModifiedCommitFlag is like [CommitFlag], for a checkout with changes.
func ModifiedCommitFlag(hash string) string { return CommitFlag(hash) + modifiedSuffix }

// Commit returns the commit that was recorded for this binary, or "".
func Commit() (hash string, modified bool) { return strings.CutSuffix(commit, modifiedSuffix) }
