package seam

import "slices"

// orderPatches keep addresses out of the iteration order of maps and out of what fmt prints.
func orderPatches(release string) []Patch {
	return slices.Concat(mapPatches(release), syncMapPatches(), printPatches())
}

// mapPatches maintain an entry list for maps whose keys can contain addresses, and shuffle other
// large maps. See dst_order.go.txt and dst_shuffle.go.txt in files/internal/runtime/maps.
func mapPatches(release string) []Patch {
	const dir = "internal/runtime/maps/"
	inserts := func(file, function string) Patch {
		return Patch{File: dir + file, Edits: []Edit{
			{In: function, Find: "t.used++\n", Replace: "t.used++; t.dstAdded(typ, dstSlot{g, i})\n"},
		}}
	}
	moves := func(function string) Edit {
		return Edit{In: function, Find: "newTable.uncheckedPutSlot(typ, hash, key, elem)",
			Replace: "slot := $0; if t.dst != nil { newTable.dstPlace(typ, slot, *t.dstPosition(typ, dstSlot{g, j})) }"}
	}
	list := []Patch{
		inserts("table.go", "func (t *table) PutSlot("),
		inserts("runtime.go", "func runtime_mapassign("),
		inserts("runtime_fast64.go", "func runtime_mapassign_fast64ptr("),
		{File: dir + "table.go", Edits: []Edit{
			{In: "type table struct {", Find: "\tgroups groupsReference\n", Replace: "$0\n\tdst *dstTable // nil unless keys can contain addresses\n"},
			{In: "func (t *table) uncheckedPutSlot(", Find: "elem unsafe.Pointer) {", Replace: "elem unsafe.Pointer) dstSlot {"},
			{In: "func (t *table) uncheckedPutSlot(", Find: "\treturn\n", Replace: "\treturn dstSlot{g, i}\n"},
			{In: "func (t *table) Delete(", Find: "m.used--", Replace: "$0; if t.dst != nil { t.dstRemove(typ, m, dstSlot{g, i}) }"},
			{In: "func (t *table) grow(", Find: "\tif t.capacity > 0 {\n", Replace: "\tnewTable.dstJoin(m.dstOrder())\n$0"},
			{In: "func (t *table) split(", Find: "\tmask := ", Replace: "\tleft.dstJoin(m.dstOrder())\n\tright.dstJoin(m.dstOrder())\n$0"},
			moves("func (t *table) grow("),
			moves("func (t *table) split("),
			{In: "func (it *Iter) Init(", Find: "\tit.clearSeq = m.clearSeq\n", Replace: "$0\tif order := m.dstOrder(); order != nil {\n\t\tit.dstInit(order)\n\t} else if m.dirLen > 0 && dstShuffles() {\n\t\tit.dstShuffle()\n\t}\n"},
			{In: "func (it *Iter) Next(", Find: "\tif it.dirIdx < 0 {\n", Replace: "$0\t\tif it.dirIdx == dstByPosition {\n\t\t\tit.dstNext()\n\t\t\treturn\n\t\t}\n" +
				"\t\tif it.dirIdx == dstBySlot {\n\t\t\tit.dstNextSlot()\n\t\t\treturn\n\t\t}\n"},
		}},
		{File: dir + "map.go", Edits: []Edit{
			{In: "func NewMap(", Find: "\tfor i := range directory {\n", Replace: "\torder := dstNewOrder(mt)\n$0"},
			{In: "func NewMap(", Find: ", i, m.globalDepth)\n", Replace: "$0\t\tdirectory[i].dstJoin(order)\n"},
			{In: "func (m *Map) growToTable(", Find: "\tg := groupReference{\n", Replace: "\ttab.dstJoin(dstNewOrder(typ))\n$0"},
			{In: "func (m *Map) growToTable(", Find: "tab.uncheckedPutSlot(typ, hash, key, elem)", Replace: "tab.dstAdded(typ, $0)"},
			{In: "func (m *Map) Clear(", Find: "\t\tm.used = 0\n", Replace: "$0\t\tm.dstOrder().reset()\n"},
			{In: "func (m *Map) Clone(", Find: "\t\tm.dirPtr = unsafe.Pointer(&newDir[0])\n", Replace: "$0\t\tm.dstCloneOrder(typ)\n"},
		}},
	}
	if release != "1.26" {
		list = append(list,
			inserts("table.go", "func (t *table) uncheckedPutSlotForAssign("),
			inserts("runtime_fast64.go", "func (t *table) uncheckedPutSlotForAssignFastPtr("))
	}
	return list
}

// syncMapPatches replace the implementation of sync.Map. See files/internal/sync/dst_map.go.txt.
func syncMapPatches() []Patch {
	return []Patch{{File: "sync/map.go", Edits: []Edit{
		{In: "type Map struct {", Find: "isync.HashTrieMap[any, any]", Replace: "isync.DstMap"},
	}}}
}

// printPatches make fmt and text/template print and sort pointers by their labels. See
// files/runtime/dst_label.go.txt.
func printPatches() []Patch {
	return []Patch{
		{File: "fmt/print.go", Edits: []Edit{
			{In: "func (p *pp) fmtPointer(", Find: "uintptr(value.UnsafePointer())", Replace: "dstLabel(value.UnsafePointer())"},
		}},
		{File: "internal/fmtsort/sort.go", Edits: []Edit{
			{In: "func compare(", Find: "cmp.Compare(aVal.Pointer(), bVal.Pointer())", Replace: "dstCompare(aVal.UnsafePointer(), bVal.UnsafePointer())", Count: 2},
		}},
		{File: "runtime/mheap.go", Edits: []Edit{
			{In: "func freeSpecial(", Find: "case _KindSpecialBubble", Replace: "$0, dstSpecialSerial"},
		}},
	}
}
