package launcher

import (
	"archive/tar"
	"cmp"
	"crypto/sha256"
	"debug/elf"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/launcher/wire"
	"github.com/dstkit/dst/internal/seam"
)

const imageName = "localhost/dst"

// installScript installs the servers and tools that the base image lacks.
//
//go:embed install.sh
var installScript string

// dockerfile has the slowest step first, so that a new version of Go or dst repeats little.
const dockerfile = `FROM %s
USER 0
COPY install.sh /opt/dst/install.sh
RUN sh /opt/dst/install.sh
COPY go /opt/dst/go
COPY bin /opt/dst/bin
`

// image returns the name of the image for this base, Go and dst. It builds one if there is none.
func (l *launch) image() (string, error) {
	self, err := os.Executable()
	if err != nil {
		return "", err
	}
	content, err := os.ReadFile(self)
	if err != nil {
		return "", err
	}
	base := l.base()
	if l.Settings.image != "" { // users replace their own images, and the default one need not stay
		if base, err = l.pull(); err != nil {
			return "", err
		}
	}
	key := sha256.Sum256(fmt.Appendln(content, base, l.flagsNamed("--platform")))
	name := fmt.Sprintf("%s:%s-%.8x", imageName, seam.Number(l.toolchain.Version), key)
	if l.engine.imageID(name) != "" {
		return name, nil
	}
	return name, l.build(name)
}

// pull returns the ID of the base image, which it downloads if the engine lacks it.
func (l *launch) pull() (string, error) {
	if id := l.engine.imageID(l.base()); id != "" {
		return id, nil
	}
	l.say("downloading the image %s", l.base())
	if _, err := l.engine.output(slices.Concat([]string{"pull", "--quiet"}, l.flagsNamed("--platform"), []string{l.base()})...); err != nil {
		return "", &wire.Problem{Subject: "image", Found: "cannot download the image " + l.base() + ": " + text.LastLines(err.Error(), 1),
			Remedy: "set " + imageVariable + " to an image of Debian or Ubuntu that " + l.engine.String() + " has or can reach"}
	}
	return l.engine.imageID(l.base()), nil
}

//dst:ignore wallclock,escape a command, outside of worlds
func (l *launch) build(name string) error {
	if _, err := l.pull(); err != nil {
		return err
	}
	arch, err := l.architecture()
	if err != nil {
		return err
	}
	l.say("building an image with %s, dst and the database servers (once for each version; a few minutes)", seam.Number(l.toolchain.Version))
	start := time.Now()
	goroot, err := l.linuxGo(arch)
	if err != nil {
		return err
	}
	bin, err := os.MkdirTemp("", "dst-image-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(bin) //nolint:errcheck // a leftover is harmless
	if err := l.buildCommands(bin, arch); err != nil {
		return err
	}
	context, w := io.Pipe()
	written := make(chan error, 1)
	go func() {
		err := writeContext(w, fmt.Sprintf(dockerfile, l.base()), goroot, bin)
		w.CloseWithError(err)
		written <- err
	}()
	cmd := l.engine.command(slices.Concat([]string{"build", "--force-rm", "--tag", name}, l.buildFlags(l.engine), []string{"-"})...)
	cmd.Stdin = context
	out, err := cmd.CombinedOutput()
	_ = context.Close() // it cannot fail
	if err := <-written; err != nil && !errors.Is(err, io.ErrClosedPipe) {
		return fmt.Errorf("cannot copy Go into the image: %w", err)
	}
	if err != nil {
		return &wire.Problem{Subject: "image", Found: fmt.Sprintf("%s build failed:\n%s\n", l.engine, text.LastLines(string(out), 15)) + err.Error(),
			Remedy: "check the engine's network and free disk space, or set " + imageVariable + " to an image that has the servers"}
	}
	l.say("built in %v", time.Since(start).Round(time.Second))
	return nil
}

// architecture returns the GOARCH of containers, which need not be that of this program.
func (l *launch) architecture() (string, error) {
	machine, err := l.engine.output(slices.Concat([]string{"run", "--rm", "--entrypoint", "uname"}, l.runFlags(), []string{l.base(), "-m"})...)
	if err != nil {
		return "", l.startProblem(err.Error())
	}
	arch := map[string]string{"x86_64": "amd64", "aarch64": "arm64"}[machine]
	if arch == "" {
		return "", &wire.Problem{Subject: "image", Found: "expected a container for x86_64 or aarch64, found " + machine, Remedy: "use a machine with one of those"}
	}
	return arch, nil
}

// linuxGo returns a GOROOT of the user's version of Go that runs in any container.
func (l *launch) linuxGo(arch string) (string, error) {
	if t := l.toolchain; gocmd.IsDir(filepath.Join(t.GOROOT, "pkg", "tool", "linux_"+arch)) && isStatic(t.Go()) {
		return t.GOROOT, nil
	}
	name := fmt.Sprintf("golang.org/toolchain@v0.0.1-%s.linux-%s", seam.Number(l.toolchain.Version), arch)
	m, err := l.modules.query("mod", "download", "-json", name)
	if err != nil {
		return "", &wire.Problem{Subject: "image", Found: "cannot download Go for Linux: " + err.Error(), Remedy: "check go env GOPROXY GOSUMDB"}
	}
	return m.Dir, nil
}

// isStatic reports whether a file is a Linux executable that needs no library.
func isStatic(path string) bool {
	f, err := elf.Open(path)
	if err != nil {
		return false
	}
	defer f.Close() //nolint:errcheck // it was only read
	return !slices.ContainsFunc(f.Progs, func(p *elf.Prog) bool { return p.Type == elf.PT_INTERP })
}

// buildCommands builds this version of dst and dstvet for the container.
func (l *launch) buildCommands(dir, arch string) error {
	cmd := exec.Command(l.toolchain.Go(), "build", "-ldflags=-w -X "+gocmd.VersionSymbol+"="+gocmd.ModuleVersion(),
		"-o", dir+string(filepath.Separator), "./cmd/dst", "./cmd/dstvet")
	cmd.Dir = l.source
	cmd.Env = append(cmd.Environ(), "GOROOT="+l.toolchain.GOROOT, "GOTOOLCHAIN=local", "GOFLAGS=-buildvcs=false", "GOWORK=off",
		"GOOS=linux", "GOARCH="+arch, "CGO_ENABLED=0")
	if _, err := gocmd.Output(cmd); err != nil {
		return fmt.Errorf("cannot build dst for the container: %w", err)
	}
	return nil
}

// writeContext writes the files of a build as an archive.
func writeContext(w io.Writer, dockerfile, goroot, bin string) error {
	a := archive{tar.NewWriter(w)}
	err := cmp.Or(a.add("Dockerfile", []byte(dockerfile)), a.add("install.sh", []byte(installScript)), a.addTree("bin", bin))
	for _, name := range []string{"VERSION", "go.env", "bin", "lib", "pkg", "src"} {
		if file := filepath.Join(goroot, name); err == nil && gocmd.Exists(file) {
			err = a.addTree("go/"+name, file)
		}
	}
	return cmp.Or(err, a.Close())
}

// An archive has equal bytes for equal files, so that the engine can reuse its layers.
type archive struct{ *tar.Writer }

// addTree adds a file or a directory. It follows links, since those of distributions leave GOROOT.
func (a archive) addTree(name, file string) error {
	if !gocmd.IsDir(file) {
		data, err := os.ReadFile(file)
		return cmp.Or(err, a.add(name, data))
	}
	entries, err := os.ReadDir(file)
	for _, e := range entries {
		own := e.Name()
		if own == "_go.mod" { // a module, such as a downloaded toolchain, cannot contain others
			own = "go.mod"
		}
		if err == nil && own != "testdata" && (own == e.Name() || !gocmd.Exists(filepath.Join(file, own))) {
			err = a.addTree(path.Join(name, own), filepath.Join(file, e.Name()))
		}
	}
	return err
}

func (a archive) add(name string, data []byte) error {
	h := &tar.Header{Name: name, Mode: 0o644, Size: int64(len(data)), ModTime: time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)}
	if strings.HasPrefix(string(data[:min(4, len(data))]), elf.ELFMAG) || strings.HasPrefix(name, "go/pkg/tool/") { // a module has no permissions
		h.Mode = 0o755
	}
	if err := a.WriteHeader(h); err != nil {
		return err
	}
	_, err := a.Write(data)
	return err
}
