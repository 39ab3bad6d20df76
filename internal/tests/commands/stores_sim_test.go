//go:build dst

package commands_test

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// exchange sends a request on a new connection, and returns what arrives within a second.
func exchange(w *dst.World, addr, request string) (response string) {
	w.Host("client").Do(func() {
		conn, err := net.Dial("tcp", addr)
		must(w, err)
		_, err = io.WriteString(conn, request)
		must(w, errors.Join(err, conn.SetDeadline(time.Now().Add(time.Second))))
		data, err := io.ReadAll(conn)
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			must(w, err)
		}
		must(w, conn.Close())
		response = string(data)
	})
	return response
}

func testMemcached(w *dst.World) {
	cache := w.Host("cache", dst.Command("memcached", "-m", "64", "-u", "memcache", "-t", "4", "-P", "/run/memcached.pid")).WaitTCP(11211)
	expect := func(request, want string) {
		if got := exchange(w, "cache:11211", request); got != want {
			w.Fatalf("%q: got %q, want %q", request, got, want)
		}
	}
	expect("set kept 0 0 1\r\na\r\nset brief 0 30 1\r\nb\r\nget brief\r\n", "STORED\r\nSTORED\r\nVALUE brief 0 1\r\nb\r\nEND\r\n")
	time.Sleep(31 * time.Second)
	expect("get brief kept\r\n", "VALUE kept 0 1\r\na\r\nEND\r\n")
	cache.Crash()
	cache.Restart()
	cache.WaitTCP(11211)
	expect("get kept\r\nset kept 0 0 1\r\nc\r\n", "END\r\nSTORED\r\n")
	stopsPromptly(w, cache)
}

const mqttConnect, mqttConnected = "\x10\x0d\x00\x04MQTT\x04\x02\x00\x3c\x00\x01c", "\x20\x02\x00\x00"

// testMosquitto checks that a retained message survives a power loss once the broker has saved it.
func testMosquitto(w *dst.World, autosave bool) {
	// Packets of MQTT 3.1.1: QoS 1 and the retain flag, for the topic "t".
	const (
		publish, published    = "\x33\x06\x00\x01t\x00\x01", "\x40\x02\x00\x01"
		subscribe, subscribed = "\x82\x06\x00\x01\x00\x01t\x00", "\x90\x03\x00\x01\x00"
		retained              = "\x31\x04\x00\x01t"
	)
	broker := w.Host("broker")
	config := "listener 1883\nallow_anonymous true\npersistence true\npersistence_location /var/lib/mosquitto/\n"
	if autosave {
		config += "autosave_interval 1\nautosave_on_changes true\n"
	}
	write(w, broker, "/etc/mosquitto.conf", config)
	write(w, broker, "/var/lib/mosquitto/.keep", "")
	w.Host("broker", dst.Command("mosquitto", "-c", "/etc/mosquitto.conf")).WaitTCP(1883)
	for _, message := range []string{"a", "b"} {
		if got := exchange(w, "broker:1883", mqttConnect+publish+message); got != mqttConnected+published {
			w.Fatalf("publishing: got %q", got)
		}
		broker.Signal(syscall.SIGHUP)
		time.Sleep(10 * time.Second) // it syncs the new file, but leaves the rename to the disk's journal
		broker.PowerLoss()
		broker.Restart()
		broker.WaitTCP(1883)
		if got := exchange(w, "broker:1883", mqttConnect+subscribe); got != mqttConnected+subscribed+retained+message {
			w.Fatalf("message %s is lost: got %q", message, got)
		}
	}
	stopsPromptly(w, broker)
}

// By default, Mosquitto saves every 30 minutes.
func TestMosquittoLosesUnsavedMessages(t *testing.T) {
	if needPrograms(t, "mosquitto"); testing.Short() {
		t.Skip("runs a server")
	}
	dst.Run(t, func(w *dst.World) { testMosquitto(w, false) }, dst.Seeds(1), dst.ExpectFailure("message a is lost"))
}

// survivesPowerLoss calls add in two boots. It stores an item durably, and returns how many there are.
func survivesPowerLoss(w *dst.World, h *dst.Host, port uint16, add func(item int) string) {
	for item := 1; item <= 6; item++ {
		h.WaitTCP(port)
		if got := add(item); got != fmt.Sprint(item) {
			w.Fatalf("item %d: got the count %q", item, got)
		}
		if item == 3 {
			h.PowerLoss()
			h.Restart()
		}
	}
}

func post(w *dst.World, url, body string) (response string) {
	w.Host("client").Do(func() {
		var err error
		response, err = fetch("POST", url, body)
		must(w, err)
	})
	return response
}

func testEtcd(w *dst.World) {
	h := w.Host("etcd", dst.Command("etcd", "--data-dir=/var/lib/etcd", "--listen-client-urls=http://0.0.0.0:2379", "--advertise-client-urls=http://etcd:2379"))
	survivesPowerLoss(w, h, 2379, func(int) string {
		post(w, "http://etcd:2379/v3/kv/put", `{"key": "YQ==", "value": "Yg=="}`)
		_, rest, _ := strings.Cut(post(w, "http://etcd:2379/v3/kv/range", `{"key": "YQ=="}`), `"version":"`)
		version, _, _ := strings.Cut(rest, `"`)
		return version
	})
}

func testMongoDB(w *dst.World) {
	sized := func(extra int, s string) string {
		return string(binary.LittleEndian.AppendUint32(nil, uint32(len(s)+extra))) + s
	}
	document := func(fields string) string { return sized(4, fields+"\x00") }
	text := func(name, value string) string { return "\x02" + name + "\x00" + sized(0, value+"\x00") }
	// command sends an OP_MSG, and returns the low byte of the response's field n.
	command := func(fields string) string {
		const header = "\x01\x00\x00\x00\x00\x00\x00\x00\xdd\x07\x00\x00" + "\x00\x00\x00\x00\x00"
		response := exchange(w, "mongo:27017", sized(4, header+document(fields+text("$db", "test"))))
		_, n, found := strings.Cut(response, "\x10n\x00")
		if !found {
			w.Fatalf("got %q", response)
		}
		return fmt.Sprint(n[0])
	}
	write(w, w.Host("mongo"), "/data/.keep", "")
	h := w.Host("mongo", dst.Command("mongod", "--dbpath=/data", "--bind_ip_all"))
	survivesPowerLoss(w, h, 27017, func(int) string {
		command(text("insert", "c") + "\x04documents\x00" + document("\x030\x00"+document("")) + "\x03writeConcern\x00" + document("\x08j\x00\x01"))
		// Without a query, the count is an estimate that a crash resets.
		return command(text("count", "c") + "\x03query\x00" + document("\x03_id\x00"+document("\x08$exists\x00\x01")))
	})
}

// testRuntime runs a server that appends a synced byte to /count for each request, and returns the size.
func testRuntime(w *dst.World, file, source string, program func() error) {
	write(w, w.Host("server"), file, source)
	survivesPowerLoss(w, w.Host("server", program), 8080, func(int) string { return post(w, "http://server:8080/", "") })
}

func testPython(w *dst.World) {
	testRuntime(w, "/app.py", `
import http.server, os, subprocess
class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        subprocess.run("printf x >>/count; sync", shell=True, check=True)
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"%d" % os.path.getsize("/count"))
http.server.ThreadingHTTPServer(("", 8080), Handler).serve_forever()
`, dst.Command("/usr/bin/python3", "/app.py"))
}

func testNode(w *dst.World) {
	testRuntime(w, "/app.js", `
const fs = require("fs/promises"), {execSync} = require("child_process");
require("http").createServer(async (req, res) => {
	await fs.appendFile("/count", "x");
	execSync("sync");
	console.log(new Date().toString(), Math.random(), process.memoryUsage().rss, require("os").cpus().length);
	res.end("" + (await fs.stat("/count")).size);
}).listen(8080);
`, dst.Command("node", "/app.js"))
}

func testJava(w *dst.World) {
	testRuntime(w, "/App.java", `
import java.nio.file.*;
public class App {
	public static void main(String[] args) throws Exception {
		var server = com.sun.net.httpserver.HttpServer.create(new java.net.InetSocketAddress(8080), 0);
		server.createContext("/", x -> {
			var path = Files.write(Path.of("/count"), new byte[1], StandardOpenOption.CREATE, StandardOpenOption.APPEND, StandardOpenOption.SYNC);
			System.out.println(java.util.UUID.randomUUID() + " " + Files.getFileStore(path));
			x.sendResponseHeaders(200, 0);
			x.getResponseBody().write(("" + Files.size(path)).getBytes());
			x.close();
		});
		server.start();
	}
}
`, dst.Command("java", "/App.java"))
}
