//go:build dst

package workload

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/redis/go-redis/v9"
	"github.com/tidwall/redcon"
)

// TestEcho checks that each response belongs to its command.
func TestEcho(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var succeeded atomic.Bool
		w.Host("server", serve)
		w.Host("client", func() error {
			client := redis.NewClient(&redis.Options{Addr: "server:6379", ReadTimeout: time.Second})
			for i := 0; ; i++ {
				time.Sleep(100 * time.Millisecond)
				go func() {
					want := strconv.Itoa(i)
					got, err := client.Echo(context.Background(), want).Result()
					if err != nil {
						return
					}
					if got != want {
						w.Fatalf("ECHO %s returned %q", want, got)
					}
					succeeded.Store(true)
				}()
			}
		})
		w.Chaos(dst.Chaos{}).Wait()
		succeeded.Store(false)
		w.Eventually("the client recovers", 3*time.Minute, func() error {
			if !succeeded.Load() {
				return errors.New("no command succeeded")
			}
			return nil
		})
	})
}

func serve() error {
	return redcon.ListenAndServe(":6379", func(conn redcon.Conn, cmd redcon.Command) {
		switch strings.ToUpper(string(cmd.Args[0])) {
		case "ECHO":
			conn.WriteBulk(cmd.Args[1])
		case "CLIENT":
			conn.WriteString("OK")
		default:
			conn.WriteError("ERR unknown command")
		}
	}, nil, nil)
}
