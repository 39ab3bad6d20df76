//go:build dst

package godotenv_test

import (
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
	"github.com/joho/godotenv"
)

var control = os.Getenv("CONTROL") != ""

func TestEnrollment(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		const path = "/var/lib/agent.env"
		device := w.Host("device", func() error {
			for i := 0; ; i++ {
				if err := godotenv.Write(map[string]string{"DEVICE": "pump-7", "LEASE": fmt.Sprint(i)}, path); err != nil {
					return err
				}
				os.WriteFile("/var/lib/status", []byte("renewed\n"), 0o600)
				time.Sleep(200 * time.Millisecond)
			}
		})
		device.Disk().SetFaults(simfs.Faults{SyncLatency: simnet.Uniform(10*time.Millisecond, 30*time.Millisecond)})
		time.Sleep(time.Duration(500+w.Rand().IntN(2000)) * time.Millisecond)
		if control {
			time.Sleep(100 * time.Millisecond)
		}
		device.PowerLoss()
		device.Boot(nil)
		device.Do(func() {
			if env, _ := godotenv.Read(path); env["DEVICE"] != "pump-7" {
				w.Failf("the device is not enrolled")
			}
		})
	})
}
