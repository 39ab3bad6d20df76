//go:build !linux

package gocmd

import "errors"

func makeFIFO(string) error { return errors.ErrUnsupported }
