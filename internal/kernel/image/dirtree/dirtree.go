// Package dirtree describes the files of a directory apart from any disk.
package dirtree

// A Kind is the type of a File.
type Kind uint8

// The kinds of files.
const (
	Regular Kind = iota
	Directory
	Link
)

// A File is an entry of a directory.
type File struct {
	Path           string // relative to the top directory, which is "."
	Kind           Kind
	Mode, UID, GID uint32
	Data           []byte // the content or the target; it is never changed
	Hole           int64  // the number of zero bytes after Data, which take no space
}
