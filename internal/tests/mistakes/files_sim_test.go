//go:build dst

package mistakes_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"sync"
	"syscall"
	"time"

	"github.com/dstkit/dst"
)

func openLog(name string) (*os.File, error) {
	return os.OpenFile("/var/lib/"+name, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
}

// downloadLeftOpen never closes the files that it reads. A download needs an earlier upload.
func downloadLeftOpen(w *dst.World, bug bool) {
	path := func(id int) string { return fmt.Sprint("/var/lib/blob", id%5) }
	startHTTP(w, "api", func() http.Handler {
		return routes{
			"upload": func(_ context.Context, id int) error {
				return os.WriteFile(path(id), []byte("content"), 0o600)
			},
			"delete": func(_ context.Context, id int) error { return os.Remove(path(id)) },
			"download": func(_ context.Context, id int) error {
				f, err := os.Open(path(id))
				if err != nil {
					return err
				}
				if !bug {
					defer closeQuietly(f)
				}
				_, err = io.ReadAll(f)
				return err
			},
		}
	})
	exercise(w, dst.Chaos{}, op("upload"), op("download"), op("delete"))
}

// tempFileOnError removes its temporary file after a failed write, but does not close it.
func tempFileOnError(w *dst.World, bug bool) {
	save := startEndpoint(w, "save", func(_ context.Context, id int) error {
		f, err := os.CreateTemp("/var/lib", "state")
		if err != nil {
			return err
		}
		if _, err = fmt.Fprintln(f, id); err == nil {
			err = f.Sync()
		}
		if err != nil {
			if !bug {
				closeQuietly(f)
			}
			return errors.Join(err, os.Remove(f.Name()))
		}
		if err := f.Close(); err != nil {
			return err
		}
		return os.Rename(f.Name(), "/var/lib/state")
	})
	exercise(w, dst.Chaos{}, save)
}

// rotationKeepsOldLog starts a new log every 50 lines, and leaves the old one open.
func rotationKeepsOldLog(w *dst.World, bug bool) {
	startHTTP(w, "api", func() http.Handler {
		var mu sync.Mutex
		var current *os.File
		var lines int
		return routes{"log": func(_ context.Context, id int) error {
			mu.Lock()
			defer mu.Unlock()
			if lines%50 == 0 {
				next, err := openLog(fmt.Sprintf("audit-%d.log", time.Now().UnixMilli()))
				if err != nil {
					return err
				}
				if current != nil && !bug {
					closeQuietly(current)
				}
				current = next
			}
			lines++
			_, err := fmt.Fprintln(current, id)
			return err
		}}
	})
	exercise(w, dst.Chaos{}, op("log"))
}

// evictionWithoutClose caches 128 open files, and does not close those that it evicts.
func evictionWithoutClose(w *dst.World, bug bool) {
	startHTTP(w, "api", func() http.Handler {
		var mu sync.Mutex
		var order []string
		files := map[string]*os.File{}
		return routes{"append": func(_ context.Context, id int) error {
			mu.Lock()
			defer mu.Unlock()
			name := fmt.Sprint("series", id%499)
			if files[name] == nil {
				f, err := openLog(name)
				if err != nil {
					return err
				}
				files[name] = f
				order = append(order, name)
			}
			if len(order) > 128 {
				if !bug {
					closeQuietly(files[order[0]])
				}
				delete(files, order[0])
				order = order[1:]
			}
			_, err := fmt.Fprintln(files[name], id)
			return err
		}}
	})
	exercise(w, dst.Chaos{}, op("append"))
}

// stickyWriteError keeps using a bufio.Writer, which remembers its first error.
func stickyWriteError(w *dst.World, bug bool) {
	w.Host("api", func() error {
		f, err := openLog("events")
		if err != nil {
			return err
		}
		defer closeQuietly(f)
		var mu sync.Mutex
		buf := bufio.NewWriter(f)
		return serve(newServer(routes{"log": func(_ context.Context, id int) error {
			mu.Lock()
			defer mu.Unlock()
			fmt.Fprintf(buf, "%-200d\n", id)
			err := buf.Flush()
			if err != nil && !bug {
				buf.Reset(f)
			}
			return err
		}}))
	}).WaitTCP(80)
	exercise(w, dst.Chaos{}, op("log"))
}

// staleLockFile takes a lock that survives a crash. Concurrent updates conflict by design.
func staleLockFile(w *dst.World, bug bool) {
	const path = "/var/lib/index.lock"
	update := startEndpoint(w, "update", func(ctx context.Context, id int) error {
		if bug {
			f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL, 0o600)
			if err != nil {
				return errConflict
			}
			return errors.Join(work(ctx, id), f.Close(), os.Remove(path))
		}
		f, err := os.OpenFile(path, os.O_CREATE, 0o600)
		if err != nil {
			return err
		}
		defer closeQuietly(f)
		if syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) != nil {
			return errConflict
		}
		return work(ctx, id)
	})
	exercise(w, dst.Chaos{}, update)
}
