package hook

// A StoredFile is a file that holds state of a program.
type StoredFile struct {
	Path string
	Used int // its size without the space that is only reserved at its end
}
