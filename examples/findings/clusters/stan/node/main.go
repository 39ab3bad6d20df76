// Node is nats-streaming-server with two more endpoints. The server cannot lower its snapshot threshold of
// 8192 entries, nor serve a follower's replica, so these reach its unexported fields.
package main

import (
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"reflect"
	"strings"
	"sync"

	"github.com/hashicorp/raft"
	"github.com/nats-io/nats-streaming-server/server"
	"github.com/nats-io/nats-streaming-server/stores"
)

func main() {
	streaming, nats, err := server.ConfigureOptions(flag.CommandLine, os.Args[1:], nil, nil, nil)
	if err != nil {
		log.Fatal(err)
	}
	streaming.HandleSignals = true
	streaming.EnableLogging = true
	nats.NoSigs = true
	s, err := server.Run(streaming, nats)
	if err != nil {
		log.Fatal(err)
	}

	http.HandleFunc("/snapshot", func(w http.ResponseWriter, _ *http.Request) {
		r := field(field(reflect.ValueOf(s), "raft"), "Raft").Interface().(*raft.Raft)
		fmt.Fprint(w, r.Snapshot().Error())
	})
	http.HandleFunc("/replica", func(w http.ResponseWriter, _ *http.Request) {
		messages, err := replica(s, "log")
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		fmt.Fprint(w, strings.Join(messages, " "))
	})
	log.Fatal(http.ListenAndServe(":9000", nil))
}

// field returns a field of the struct that pointer points to.
func field(pointer reflect.Value, name string) reflect.Value {
	f := pointer.Elem().FieldByName(name)
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Elem()
}

// replica returns the messages of a channel in the server's own store.
func replica(s *server.StanServer, name string) (messages []string, err error) {
	channels := field(reflect.ValueOf(s), "channels")
	mu := channels.Interface().(sync.Locker)
	mu.Lock()
	channel := field(channels, "channels").MapIndex(reflect.ValueOf(name))
	mu.Unlock()
	if !channel.IsValid() {
		return nil, nil
	}

	store := field(channel, "store").Interface().(*stores.Channel).Msgs
	first, last, err := store.FirstAndLastSequence()
	if err != nil {
		return nil, err
	}
	for sequence := max(first, 1); sequence <= last; sequence++ {
		m, err := store.Lookup(sequence)
		if err != nil {
			return nil, err
		}
		if m != nil {
			messages = append(messages, string(m.Data))
		}
	}
	return messages, nil
}
