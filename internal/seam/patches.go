package seam

import "slices"

// patches returns the edits for a Go release ("1.26", "1.27").
func patches(release string) []Patch {
	list := compilerPatches()
	list = append(list, memoryPatches()...)
	list = append(list, programPatches()...)
	list = append(list, pathPatches()...)
	list = append(list, schedulerPatches()...)
	list = append(list, clockPatches()...)
	list = append(list, syncPatches()...)
	list = append(list, costPatches()...)
	list = append(list, randomPatches(release)...)
	list = append(list, kernelPatches()...)
	list = append(list, processPatches()...)
	list = append(list, collectPatches(release)...)
	list = append(list, netPatches()...)
	list = append(list, orderPatches(release)...)
	list = append(list, tlsPatch(), httpPatch())
	list = append(list, linknamePatch())
	list = append(list, portablePatches(release)...)

	// The optional patches come last, so that no anchor above can depend on them.
	return slices.Concat(list, allocPatches(), memoPatches(), bootPatches(), layoutPatches(), preemptionPatches(), seedPatches(), defaultsPatches())
}
