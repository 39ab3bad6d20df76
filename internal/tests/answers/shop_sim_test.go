//go:build dst

package answers

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"strings"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/selfspec"
	"github.com/dstkit/dst/simredis"
)

// script runs Lua in Redis, on a new connection. Its result must be a number.
func script(source string) (string, error) {
	conn, err := net.Dial("tcp", "redis:6379")
	if err != nil {
		return "", err
	}
	defer conn.Close() //nolint:errcheck // it is simulated
	_, err = fmt.Fprintf(conn, "EVAL %q 0\r\n", source)
	if err != nil {
		return "", err
	}
	line, err := bufio.NewReader(conn).ReadString('\n')
	return strings.Trim(line, ":\r\n"), err
}

// sell moves an item from the stock to the sales, which are in Redis.
func sell(variant, item string) (string, error) {
	take := fmt.Sprintf("redis.call('HINCRBY', 'stock', '%s', -1) ", item)
	add := fmt.Sprintf("return redis.call('HINCRBY', 'sold', '%s', 1)", item)
	if variant == "two commands" {
		_, err := script(take + "return 0")
		if err != nil {
			return "", err
		}
		return script(add)
	}
	sold, err := script(take + add)
	if err != nil && variant == "retries" {
		return script(take + add)
	}
	return sold, err
}

func serveShop(variant string) error {
	mux := http.NewServeMux()
	handle := func(pattern string, f func(r *http.Request) (string, error)) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			result, err := f(r)
			if err != nil {
				http.Error(w, err.Error(), http.StatusBadGateway)
				return
			}
			_, _ = fmt.Fprint(w, result)
		})
	}
	handle("POST /sell/{item}", func(r *http.Request) (string, error) { return sell(variant, r.PathValue("item")) })
	handle("GET /{table}/{item}", func(r *http.Request) (string, error) {
		count, err := script(fmt.Sprintf("return tonumber(redis.call('HGET', '%s', '%s') or 0)", r.PathValue("table"), r.PathValue("item")))
		if err != nil && variant == "reads zero" {
			return "0", nil
		}
		return count, err
	})
	return serve(mux)
}

func shopCalls(w *dst.World, variant string) *selfspec.Service {
	simredis.Start(w, "redis", simredis.Options{})
	s := &selfspec.Service{Host: w.Host("server", func() error { return serveShop(variant) }), Durable: true}
	for _, item := range []string{"hat", "pen"} {
		s.Write("sell "+item, send("POST", "/sell/"+item, ""))
		s.Read("stock of "+item, send("GET", "/stock/"+item, ""))
		s.Read("sales of "+item, send("GET", "/sold/"+item, ""))
	}
	return s
}
