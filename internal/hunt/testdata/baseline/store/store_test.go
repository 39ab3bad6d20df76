package store

import "testing"

func TestStore(t *testing.T) {
	s, err := Open(t.TempDir() + "/data")
	if err != nil {
		t.Fatal(err)
	}
	defer s.file.Close()
	s.Put("value")
	s.Sync()
}
