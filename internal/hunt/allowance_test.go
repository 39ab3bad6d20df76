//go:build !dst

package hunt

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

func TestLoadingDoesNotCount(t *testing.T) {
	stream := filepath.Join(t.TempDir(), "results")
	write := func(lines string) {
		if err := os.WriteFile(stream, []byte(lines), 0o666); err != nil {
			t.Error(err)
		}
	}
	synctest.Test(t, func(t *testing.T) {
		const began = `{"started":1}` + "\n" + `{"Loading":true}` + "\n"
		write(began)
		time.AfterFunc(8*time.Second+time.Millisecond, func() { write(began + `{"Loaded":8000000000}`) })
		start := time.Now()
		if allow(time.Second).await(t.Context(), stream); time.Since(start) != 9*time.Second {
			t.Errorf("stopped after %v, want 8s of loading and the allowed 1s", time.Since(start))
		}
	})
}
