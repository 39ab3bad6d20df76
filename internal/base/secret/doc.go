// Package secret keeps the secret values of environment variables out of reports. It works on
// finished output, so it cannot affect a simulation. It is not linked into test binaries.
package secret
