// Package store mishandles an error in each function.
package store

import "os"

type Store struct {
	file   *os.File
	errors map[error]int
}

func Open(name string) (*Store, error) {
	f, err := os.Create(name)
	if err != nil {
		return nil, err
	}
	if _, err := f.WriteString("header"); err != nil {
		return nil, err
	}
	return &Store{file: f}, nil
}

func (s *Store) Put(value string) {
	if _, err := s.file.WriteString(value); err != nil {
		s.errors[err]++
	}
}

func (s *Store) Sync() {
	if err := s.file.Sync(); err != nil {
		make(chan error) <- err
	}
}
