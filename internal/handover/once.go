package handover

import (
	"io"
	"os"
)

// workDir returns the temporary directory of the go test that has linked a binary, or "" if the binary
// is elsewhere. The go command links each binary in a subdirectory, beside the linker's configuration.
func workDir(binary string) string {
	dir := binary
	for dir != "" && !os.IsPathSeparator(dir[len(dir)-1]) {
		dir = dir[:len(dir)-1]
	}
	if _, err := os.Stat(dir + "importcfg.link"); err != nil {
		return ""
	}
	return dir + ".."
}

// IsTemporary reports whether a binary is the one that go test has just linked.
func IsTemporary(binary string) bool { return workDir(binary) != "" }

// Once lets the binaries of one go test share the work with a name. The first one calls do, while the
// others wait and then return its result, which must not be "". After an error, the next one tries.
func Once(binary, name string, do func() (string, error)) (string, error) {
	dir := workDir(binary)
	if dir == "" {
		return do()
	}
	f, err := os.OpenFile(dir+"/"+name, os.O_RDWR|os.O_CREATE, 0o600) //nolint:gosec // the go command's directory
	if err != nil {
		return do()
	}
	defer f.Close() //nolint:errcheck // without the file, the work is merely repeated
	lock(f)
	if done, _ := io.ReadAll(f); len(done) > 0 {
		return string(done), nil
	}
	result, err := do()
	if err != nil {
		return "", err
	}
	_, err = f.WriteString(result)
	return result, err
}
