package rows

import (
	"bufio"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/server"
)

// Redis saves and restores the keys of a Redis server, with the time that each has left.
type Redis struct {
	Host     *dst.Host
	Port     uint16
	Password string // as a word of redis.conf, or ""
	saved    string
}

const redisSave = `local all = {}
for db = 0, 15 do
	if not redis.pcall('SELECT', db).err then
		for _, key in ipairs(redis.call('KEYS', '*')) do
			table.insert(all, {db, key, math.max(redis.call('PTTL', key), 0), redis.call('DUMP', key)})
		end
	end
end
return cmsgpack.pack(all)`

const redisRestore = `redis.call('FLUSHALL')
for _, entry in ipairs(cmsgpack.unpack(ARGV[1])) do
	redis.call('SELECT', entry[1])
	redis.call('RESTORE', entry[2], entry[3], entry[4])
end
return ''`

// Save reads the keys.
func (r *Redis) Save() (err error) {
	r.saved, err = r.call("EVAL", redisSave, "0")
	return err
}

// Restore replaces all keys with the saved ones.
func (r *Redis) Restore() error {
	_, err := r.call("EVAL", redisRestore, "0", r.saved)
	return err
}

// call runs a command whose response is a string.
func (r *Redis) call(command ...string) (result string, err error) {
	request := fmt.Appendf(nil, "*%d\r\n", len(command))
	for _, word := range command {
		request = fmt.Appendf(request, "$%d\r\n%s\r\n", len(word), word)
	}
	err = server.Connect(r.Host, server.Endpoint{Port: r.Port}, func(conn io.ReadWriter) (err error) {
		in := bufio.NewReader(conn)
		if r.Password != "" {
			_, err = redisExchange(conn, in, []byte("AUTH "+r.Password+"\r\n"))
		}
		if err == nil {
			result, err = redisExchange(conn, in, request)
		}
		return err
	})
	return result, err
}

func redisExchange(out io.Writer, in *bufio.Reader, request []byte) (string, error) {
	if _, err := out.Write(request); err != nil {
		return "", err
	}
	line, err := in.ReadString('\n')
	if line = strings.TrimSpace(line); err != nil || strings.HasPrefix(line, "+") {
		return "", err
	}
	size, err := strconv.Atoi(strings.TrimPrefix(line, "$"))
	if err != nil || size < 0 {
		return "", fmt.Errorf("expected a string from Redis, found %s", line)
	}
	data := make([]byte, size+len("\r\n"))
	_, err = io.ReadFull(in, data)
	return string(data[:size]), err
}
