package simmysql

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/server/mysql"
)

// A setting is an option of the server. It becomes one argument, so its value needs no quoting.
type setting struct {
	option   string // with dashes, and with prefixes such as "skip-"
	name     string // without the prefixes
	value    string
	hasValue bool
	negated  bool
}

type settings []setting

var noBinaryLog = setting{option: "skip-log-bin", name: "log-bin", negated: true}

func parseSetting(key, value string) (s setting, err error) {
	s.option = strings.ReplaceAll(strings.ToLower(strings.TrimPrefix(key, "--")), "_", "-")
	if s.option == "" || s.option[0] == '-' || strings.Trim(s.option, "abcdefghijklmnopqrstuvwxyz0123456789-.") != "" {
		return s, fmt.Errorf("expected the name of a setting, such as \"sync_binlog\", found %q", key)
	}
	if strings.ContainsRune(value, 0) {
		return s, fmt.Errorf("expected no zero byte in the setting %s, found %q", key, value)
	}
	s.value, s.hasValue = value, value != ""
	if n := len(value); n >= 2 && value[0] == value[n-1] && (value[0] == '"' || value[0] == '\'') && !strings.Contains(value[1:n-1], value[:1]) {
		s.value = value[1 : n-1] // as in my.cnf
	}
	s.name = strings.TrimPrefix(s.option, "loose-")
	for _, prefix := range []string{"skip-", "disable-", "enable-"} {
		if name, found := strings.CutPrefix(s.name, prefix); found {
			s.name, s.negated = name, prefix != "enable-"
			break
		}
	}
	return s, nil
}

// boolean returns the meaning of a setting that is a switch.
func (s setting) boolean() (on, ok bool) {
	switch strings.ToLower(s.value) {
	case "", "1", "on", "true":
		return !s.negated, true
	case "0", "off", "false":
		return s.negated, true
	}
	return false, false
}

func (c *config) readSettings(given map[string]string) (err error) {
	c.port = defaultPort
	keys := map[string]string{}
	for _, key := range slices.Sorted(maps.Keys(given)) {
		s, err := parseSetting(key, given[key])
		if err != nil {
			return err
		}
		if other, repeated := keys[s.name]; repeated {
			return fmt.Errorf("expected each setting once, found %q and %q", other, key)
		}
		keys[s.name] = key
		if err := c.addSetting(s); err != nil {
			return fmt.Errorf("setting %s: %w", key, err)
		}
	}
	return nil
}

func (c *config) addSetting(s setting) (err error) {
	on, isBoolean := s.boolean()
	switch s.name {
	case "networking":
		if !on {
			return errors.New("expected a server that accepts TCP connections; remove the setting")
		}
	case "datadir", "socket", "daemonize", "defaults-file", "defaults-extra-file", "log-error":
		return errors.New("expected none, since simmysql starts the server, connects to it and reads its log; remove the setting")
	case "port":
		if c.port, err = server.ParsePort(s.value); err != nil {
			return err
		}
	case "require-secure-transport":
		c.tls = c.tls || on
	case "ssl":
		if !isBoolean {
			return fmt.Errorf("expected ON or OFF, found %q", s.value)
		}
		if c.tls = c.tls || on; on || c.MariaDB {
			return nil
		}
		s = setting{option: "tls-version", name: "tls-version", hasValue: true} // MySQL 8.4 has no option ssl
	case "log-bin": // its value is a file name, so the server would take OFF for one
		if on {
			s = setting{option: "log-bin", name: "log-bin", value: binlogName, hasValue: true}
		} else if isBoolean {
			s = noBinaryLog
		}
	}
	c.settings = append(c.settings, s)
	return nil
}

func (list settings) options() (args []string) {
	for _, s := range list {
		if s.hasValue {
			args = append(args, "--"+s.option+"="+s.value)
		} else {
			args = append(args, "--"+s.option)
		}
	}
	return args
}

// only returns the settings with some names.
func (list settings) only(names ...string) settings {
	return slices.DeleteFunc(slices.Clone(list), func(s setting) bool { return !slices.Contains(names, s.name) })
}

// without returns the settings with other names.
func (list settings) without(names ...string) settings {
	return slices.DeleteFunc(slices.Clone(list), func(s setting) bool { return slices.Contains(names, s.name) })
}

// resolveEmptySettings decides whether an empty value is the empty string, as for sql_mode, or turns a
// switch on. The server's help text tells which options require a value.
func (c *config) resolveEmptySettings(h *dst.Host) {
	const dir, file = "/var/cache/mysql", "/var/cache/mysql/help"
	var help []byte
	for i, s := range c.settings {
		if s.hasValue || s.negated {
			continue
		}
		if help == nil {
			server.CacheDir(h, dir, c.Program, anyHost, func(w *dst.World, h *dst.Host) {
				c.Shell(w, h, `mkdir -p `+dir+` && exec "$@" >`+file, c.Program, "--no-defaults", "--verbose", "--help")
			})
			help, _ = h.Disk().ReadFile(file) // CacheDir has created it
		}
		c.settings[i].hasValue = regexp.MustCompile(`(?m)^  (-., )?--` + regexp.QuoteMeta(s.name) + `=`).Match(help)
	}
}

// ignoredSetting returns the server's warning about a switch whose value it did not understand, or "".
// The server starts all the same, with the switch off.
func ignoredSetting(h *dst.Host) string {
	for _, line := range h.Output() {
		if strings.Contains(line.Text, "boolean value") && strings.Contains(line.Text, "recognized") {
			return mysql.WithoutTime(line.Text)
		}
	}
	return ""
}
