// Package platform reports which systems can run simulations, and how to reach one from the others.
package platform

// Supported reports whether simulation builds exist for a GOOS and GOARCH.
func Supported(goos, goarch string) bool {
	return goos == "linux" && (goarch == "amd64" || goarch == "arm64")
}

// Launches reports whether the dst command runs itself in a container by default.
func Launches(goos string) bool { return goos != "linux" && goos != "windows" }

// Remedy tells the user of a system how to run simulations. If the system itself is supported, the
// environment must have selected another target.
func Remedy(goos, goarch string) string {
	const manual = "; see docs/install.md"
	switch {
	case Supported(goos, goarch):
		return "unset GOOS and GOARCH"
	case goos == "windows":
		return "install Go and dst in WSL 2 (wsl --install)" + manual
	case Launches(goos):
		return "use dst test, which runs in a container of Docker or Podman" + manual
	}
	return "use a machine or virtual machine with Linux on amd64 or arm64"
}
