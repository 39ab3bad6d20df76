package main

import "os"

func save(name string, value []byte) error {
	return os.WriteFile(name, value, 0o644)
}
