package sim

import (
	"hash/fnv"
	"hash/maphash"
	"unsafe"
)

type cacheKey struct {
	offset int64
	file   *[64]byte
}

type plainKey struct{ file, offset int64 }

func shard(k *cacheKey) uint32 {
	h := fnv.New32a()
	h.Write((*[unsafe.Sizeof(*k)]byte)(unsafe.Pointer(k))[:]) // want `reads the raw bytes of cacheKey, which holds a pointer`
	return h.Sum32()
}

func shardTwin(k *plainKey) uint32 {
	h := fnv.New32a()
	h.Write((*[unsafe.Sizeof(*k)]byte)(unsafe.Pointer(k))[:])
	return h.Sum32()
}

func sliced(k cacheKey) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(&k)), unsafe.Sizeof(k)) // want `raw bytes of cacheKey`
}

func beforeThePointer(k *cacheKey) []byte { return (*[8]byte)(unsafe.Pointer(k))[:] }

func header(s string) []byte { return (*[16]byte)(unsafe.Pointer(&s))[:] } // want `raw bytes of string`

func contents(b []byte) string { return *(*string)(unsafe.Pointer(&b)) }

func comparable(seed maphash.Seed, k cacheKey, p plainKey) uint64 {
	return maphash.Comparable(seed, k) + // want `hashes an address`
		maphash.Comparable(seed, p)
}

func text(k *cacheKey) string {
	return unsafe.String((*byte)(unsafe.Pointer(k)), unsafe.Sizeof(*k)) // want `raw bytes of cacheKey`
}

func textTwin(k *plainKey) string {
	return unsafe.String((*byte)(unsafe.Pointer(k)), unsafe.Sizeof(*k))
}

func slicedTwin(k plainKey) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(&k)), unsafe.Sizeof(k))
}
