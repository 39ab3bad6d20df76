//go:build dst

package logrus_test

import (
	"context"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simredis"
	"github.com/gomodule/redigo/redis"
	"github.com/sirupsen/logrus"
)

var control = os.Getenv("CONTROL") != ""

// A shipper copies each log entry to a Redis list, one at a time.
type shipper struct{ mu sync.Mutex }

func (*shipper) Levels() []logrus.Level { return logrus.AllLevels }

func (s *shipper) Fire(e *logrus.Entry) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	conn, err := redis.Dial("tcp", "redis:6379", redis.DialConnectTimeout(time.Second), redis.DialReadTimeout(time.Second))
	if err != nil {
		return err
	}
	defer conn.Close()
	if _, err = conn.Do("RPUSH", "logs", e.Message); err != nil && !control {
		e.Logger.WithError(err).Warn("cannot ship a log entry")
	}
	return err
}

func TestAccessLog(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		simredis.Start(w, "redis", simredis.Options{})
		app := dst.Embed(w.Host("portal"), func() (*logrus.Logger, error) {
			log := logrus.New()
			log.AddHook(new(shipper))
			return log, nil
		}, func(*logrus.Logger) error { return nil })
		clients := w.Host("portal").Clients(dst.Workload{Clients: 2, Interval: time.Second, Checks: dst.AllChecks},
			app.Op("visit", func(_ context.Context, c dst.Call, log *logrus.Logger) error {
				log.Infof("visit %d", c.ID)
				return nil
			}))
		w.Chaos(dst.Chaos{Clients: []string{"portal"}})
		clients.Wait()
	})
}
