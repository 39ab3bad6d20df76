package chaos

// pages is a list that grows without moving its elements. Unlike separate objects, neighbors stay
// adjacent in memory, and a program tends to visit its points in the same order again.
type pages[T any] [][]T

const pageSize = 32

// at returns element i, which starts as zero.
func (p *pages[T]) at(i int) *T {
	for i/pageSize >= len(*p) {
		*p = append(*p, make([]T, pageSize))
	}
	return &(*p)[i/pageSize][i%pageSize]
}
