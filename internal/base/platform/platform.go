// Package platform reports which systems can run simulations, and how to reach one from the others.
package platform

// Supported reports whether simulation builds exist for a GOOS and GOARCH.
func Supported(goos, goarch string) bool {
	return goos == "linux" && (goarch == "amd64" || goarch == "arm64")
}

// Remedy tells the user of a system how to run simulations. If the system itself is supported, the
// environment must have selected another target.
func Remedy(goos, goarch string) string {
	const (
		// The volumes keep the simulation toolchain, the modules and the installed commands. The
		// quoting suits both a POSIX shell and PowerShell.
		container = `docker run --rm -it -v "${PWD}:/src" -w /src -v dst-cache:/root/.cache -v dst-go:/go golang:1.26`
		manual    = "; see docs/install.md"
	)
	switch {
	case Supported(goos, goarch):
		return "unset GOOS and GOARCH"
	case goos == "windows":
		return "install Go and dst in WSL 2 (wsl --install), or in a Linux container (" + container + ")" + manual
	case goos == "darwin":
		return "install dst in a Linux container (" + container + ")" + manual
	}
	return "use a machine or virtual machine with Linux on amd64 or arm64"
}
