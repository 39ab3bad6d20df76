//go:build !unix

package cache

func isPrivateDir(string) bool { return false }
func isOwnLink(string) bool    { return false }
