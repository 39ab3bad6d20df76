package seam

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
	list = append(list, allocPatches()...)
	list = append(list, memoPatches()...)
	list = append(list, netPatches()...)
	list = append(list, orderPatches(release)...)
	list = append(list, tlsPatch(), httpPatch())
	list = append(list, linknamePatch())
	list = append(list, portablePatches(release)...)
	return list
}
