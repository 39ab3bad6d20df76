package sweep

import (
	"fmt"
	"os"
	"path/filepath"
)

// writeCapture writes the packets of a seed to a file in dir.
func (r *runner) writeCapture(dir string, w *Outcome) {
	path := filepath.Join(dir, fmt.Sprintf("%s_seed=%d.pcapng", inPackage(outputName(r.t.Name(), r.call)), w.Seed()))
	err := os.MkdirAll(dir, 0o777)
	if err == nil {
		err = writeFile(path, func(f *os.File) error {
			_, err := f.Write(w.Packets.Bytes())
			return err
		})
	}
	if err != nil {
		w.Fail(fmt.Sprintf("the packets cannot be written: %v", err), "")
		return
	}
	w.captured = path
}
