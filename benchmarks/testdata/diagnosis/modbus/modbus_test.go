//go:build dst

package modbus_test

import (
	"encoding/binary"
	"io"
	"log"
	"net"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/simonvetter/modbus"
)

var control = os.Getenv("CONTROL") != ""

// meter is a device behind a serial-to-TCP gateway. Register n holds 100+n.
func meter() error {
	l, err := net.Listen("tcp", ":502")
	if err != nil {
		return err
	}
	for {
		conn, err := l.Accept()
		if err != nil {
			return err
		}
		go func() {
			defer conn.Close()
			req := make([]byte, 8)
			for {
				if _, err := io.ReadFull(conn, req); err != nil {
					return
				}
				conn.Write(appendCRC([]byte{req[0], req[1], 2, 0, 100 + req[3]}))
			}
		}()
	}
}

func appendCRC(frame []byte) []byte {
	crc := uint16(0xffff)
	for _, b := range frame {
		crc ^= uint16(b)
		for range 8 {
			crc = crc>>1 ^ (crc&1)*0xa001
		}
	}
	return binary.LittleEndian.AppendUint16(frame, crc)
}

func TestReadings(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("meter", meter)
		time.Sleep(time.Second)
		chaos := w.Chaos(dst.Chaos{Kinds: dst.SlowLinks | dst.Reordering | dst.Duplication})
		w.Host("poller").Do(func() {
			client, err := modbus.NewClient(&modbus.ClientConfiguration{URL: "rtuovertcp://meter:502", Timeout: 300 * time.Millisecond})
			if err == nil {
				err = client.Open()
			}
			if err != nil {
				w.Fatalf("%v", err)
			}
			for register := range uint16(60) {
				time.Sleep(500 * time.Millisecond)
				got, err := client.ReadRegister(register, modbus.HOLDING_REGISTER)
				if err != nil {
					log.Print(err)
					if control {
						client.Close()
						client.Open()
					}
				} else if got != 100+register {
					w.Fatalf("register %d is %d, want %d", register, got, 100+register)
				}
			}
			chaos.Wait()
		})
	})
}
