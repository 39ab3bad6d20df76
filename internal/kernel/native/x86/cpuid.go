package x86

// Features is the register EDX of leaf 1, which Linux passes to programs as AT_HWCAP.
const Features = 1<<0 | 1<<4 | 1<<8 | 1<<15 | 1<<19 | 1<<23 | 1<<24 | 1<<25 | 1<<26

// A Leaf is the result of CPUID.
type Leaf struct{ EAX, EBX, ECX, EDX uint32 }

// Describe returns a leaf of the simulated CPU, which has x86-64-v2, AES and PCLMULQDQ. Libraries
// therefore select the same code on every real CPU, and do not use RDRAND.
func Describe(leaf uint32) Leaf {
	const (
		sse3, pclmul, ssse3, cx16 = 1 << 0, 1 << 1, 1 << 9, 1 << 13
		sse41, sse42, popcnt, aes = 1 << 19, 1 << 20, 1 << 23, 1 << 25
		lahf                      = 1 << 0
		syscall, nx, rdtscp, long = 1 << 11, 1 << 20, 1 << 27, 1 << 29
		line                      = 1<<8 | 64
		extended, lastExtended    = 0x80000000, 0x80000006
		vendorB, vendorD, vendorC = 0x68747541, 0x69746e65, 0x444d4163 // AuthenticAMD, whose cache leaves are simple
	)
	switch leaf {
	case 0:
		return Leaf{1, vendorB, vendorC, vendorD}
	case 1:
		return Leaf{0x00700f01, 1<<16 | 8<<8, sse3 | pclmul | ssse3 | cx16 | sse41 | sse42 | popcnt | aes, Features}
	case extended:
		return Leaf{lastExtended, vendorB, vendorC, vendorD}
	case extended + 1:
		return Leaf{ECX: lahf, EDX: syscall | nx | rdtscp | long}
	case extended + 5: // level 1 caches of 32 KiB
		return Leaf{ECX: 32<<24 | 8<<16 | line, EDX: 32<<24 | 8<<16 | line}
	case lastExtended: // 512 KiB at level 2, and 8 MiB at level 3
		return Leaf{ECX: 512<<16 | 6<<12 | line, EDX: 16<<18 | 8<<12 | line}
	}
	return Leaf{}
}
