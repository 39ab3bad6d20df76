//go:build dst

package mistakes_test

import (
	"context"
	"errors"
	"log"
	"net"
	"net/http"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"github.com/dstkit/dst"
)

// doneSkippedOnError waits at shutdown for background jobs that have failed long ago.
func doneSkippedOnError(w *dst.World, bug bool) {
	startBackend(w)
	w.Host("api", func() error {
		var jobs sync.WaitGroup
		notify := func(id int) {
			ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
			defer cancel()
			if err := callBackend(ctx, id); err != nil {
				log.Print(err)
				if bug {
					return
				}
			}
			jobs.Done()
		}
		err := serve(newServer(routes{"notify": func(_ context.Context, id int) error {
			jobs.Add(1)
			go notify(id)
			return nil
		}}))
		if err == nil {
			jobs.Wait()
		}
		return err
	}).WaitTCP(80)
	exercise(w, dst.Chaos{}, op("notify"))
}

// watchOutlastsShutdown does not end its watches, so Shutdown times out, which is only logged.
func watchOutlastsShutdown(w *dst.World, bug bool) {
	w.Host("api", func() error {
		closing := make(chan struct{})
		mux := http.NewServeMux()
		mux.Handle("/", routes{"get": work})
		mux.HandleFunc("/watch", func(_ http.ResponseWriter, r *http.Request) {
			select {
			case <-r.Context().Done():
			case <-closing:
			}
		})
		srv := newServer(mux)
		if !bug {
			srv.RegisterOnShutdown(func() { close(closing) })
		}
		if err := serve(srv); err != nil {
			log.Print(err)
		}
		return nil
	}).WaitTCP(80)
	w.Host("dashboard").Go(func() {
		for {
			log.Print("the watch ended: ", request(context.Background(), "api/watch", 0))
			time.Sleep(time.Second)
		}
	})
	exercise(w, dst.Chaos{}, op("get"))
}

// serverClosedIsFatal takes ErrServerClosed for a failure, and exits before requests have drained.
// Like many deployments, it first waits for the load balancer to notice.
func serverClosedIsFatal(w *dst.World, bug bool) {
	w.Host("api", func() error {
		term, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
		defer stop()
		srv := newServer(routes{"get": work})
		drained := make(chan error, 1)
		go func() {
			<-term.Done()
			time.Sleep(3 * time.Second)
			drained <- shutdown(srv)
		}()
		if err := srv.ListenAndServe(); bug || !errors.Is(err, http.ErrServerClosed) {
			log.Fatal(err)
		}
		return <-drained
	}).WaitTCP(80)
	exercise(w, dst.Chaos{}, op("get"))
}

// idleConnectionsBlockStop closes its listener, and then waits for clients that stay connected.
func idleConnectionsBlockStop(w *dst.World, bug bool) {
	w.Host("echo", func() error {
		term, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
		defer stop()
		l, err := net.Listen("tcp", ":7")
		if err != nil {
			return err
		}
		context.AfterFunc(term, func() { closeQuietly(l) })
		var handlers sync.WaitGroup
		for {
			c, err := l.Accept()
			if errors.Is(err, net.ErrClosed) {
				handlers.Wait()
				return nil
			} else if err != nil {
				return err
			}
			handlers.Go(func() {
				defer closeQuietly(c)
				if !bug {
					stop := context.AfterFunc(term, func() { _ = c.SetReadDeadline(time.Now()) })
					defer stop()
				}
				echo(c)
			})
		}
	}).WaitTCP(7)
	var l link
	exercise(w, dst.Chaos{}, dst.Op{Name: "get", Do: func(ctx context.Context, _ dst.Call) error {
		ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
		defer cancel()
		l.Lock()
		defer l.Unlock()
		if err := l.connect(ctx); err != nil {
			return err
		}
		return l.send(ctx, "GET")
	}})
}
