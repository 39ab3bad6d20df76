//go:build dst

package jwt_test

import (
	"log"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/golang-jwt/jwt/v5"
)

var control = os.Getenv("CONTROL") != ""

func TestFreshTokens(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		key := []byte("key for this test")
		w.Host("api", func() error {
			parser := jwt.NewParser()
			if control {
				parser = jwt.NewParser(jwt.WithLeeway(time.Second))
			}
			return http.ListenAndServe(":80", http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
				if _, err := parser.Parse(r.FormValue("token"), func(*jwt.Token) (any, error) { return key, nil }); err != nil {
					log.Print(err)
					rw.WriteHeader(http.StatusUnauthorized)
				}
			}))
		})
		chaos := w.Chaos(dst.Chaos{})
		w.Host("client").Do(func() {
			client := &http.Client{Timeout: time.Second}
			for i := range 60 {
				time.Sleep(time.Duration(w.Rand().IntN(1000)) * time.Millisecond)
				claims := jwt.MapClaims{"nbf": time.Now().Unix(), "exp": time.Now().Add(time.Hour).Unix()}
				token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString(key)
				if err != nil {
					w.Fatalf("%v", err)
				}
				resp, err := client.Get("http://api/profile?token=" + token)
				if err != nil {
					continue
				}
				resp.Body.Close()
				if resp.StatusCode != http.StatusOK {
					w.Fatalf("request %d: %s", i, resp.Status)
				}
			}
		})
		chaos.Wait()
	})
}
