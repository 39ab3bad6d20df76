// Package launcher runs a dst command in a Linux container, by way of the docker or podman command.
//
// The container has no network and no credentials. Its first process is package inside, with which
// the launcher exchanges the messages of package wire over the engine's standard input and output.
// They carry the command's output, signals and exit status, the modules that it needs, and the files
// that its arguments name outside of the mounted directories. None of that depends on the engine.
package launcher
