package simpostgres

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/server/postgres"
)

// settings are Options.Settings with names in lower case, as the server compares them.
type settings map[string]string

func newSettings(given map[string]string) (settings, error) {
	s := settings{}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		key, value := strings.ToLower(strings.TrimSpace(name)), given[name]
		if key == "" || strings.ContainsAny(key, " \t\r\n=#'\x00") {
			return nil, fmt.Errorf("expected the name of a setting, such as \"work_mem\", found %q", name)
		}
		if other, set := s[key]; set && other != value {
			return nil, fmt.Errorf("expected one value of the setting %s, found %q and %q", key, other, value)
		}
		s[key] = value
	}
	return s, nil
}

// takeInitdb removes the settings that are arguments of initdb. It returns nil if there are none.
func (s settings) takeInitdb() *postgres.Initdb {
	locale, args := cmp.Or(s["locale"], "C"), s["initdb"]
	delete(s, "locale")
	delete(s, "initdb")
	if locale == "C" && args == "" {
		return nil
	}
	return new(postgres.NewInitdb(locale, args, false))
}

// String returns lines of postgresql.conf.
func (s settings) String() string {
	var b strings.Builder
	escape := strings.NewReplacer(`\`, `\\`, `'`, `''`, "\n", `\n`)
	for _, name := range slices.Sorted(maps.Keys(s)) {
		fmt.Fprintf(&b, "%s = '%s'\n", name, escape.Replace(s[name]))
	}
	return b.String()
}

// on reports whether a boolean is set and true. The server accepts any unique prefix of a word.
func (s settings) on(name string) bool {
	v := strings.ToLower(s[name])
	return v == "1" || v == "on" || v != "" && (strings.HasPrefix("true", v) || strings.HasPrefix("yes", v))
}

// socketLocks returns the lock files of the server's socket files, in absolute directories.
func (s settings) socketLocks(port uint16) (names []string) {
	for dir := range strings.SplitSeq(s["unix_socket_directories"], ",") {
		if dir = strings.Trim(dir, ` "`); strings.HasPrefix(dir, "/") {
			names = append(names, fmt.Sprintf("%s/.s.PGSQL.%d.lock", strings.TrimSuffix(dir, "/"), port))
		}
	}
	return names
}

// port returns the server's port. The server reads an integer as C does, and rounds a fraction.
func (s settings) port() (uint16, error) {
	text, set := s["port"]
	if !set {
		return defaultPort, nil
	}
	port, err := strconv.ParseInt(strings.TrimSpace(text), 0, 32)
	if err != nil {
		f, _ := strconv.ParseFloat(strings.TrimSpace(text), 64) // 0 is refused
		port = int64(math.RoundToEven(min(max(f, 0), math.MaxInt32)))
	}
	if port < 1 || port > math.MaxUint16 {
		return 0, fmt.Errorf("expected a port from 1 to 65535, found %q", text)
	}
	return uint16(port), nil
}

// schemaSettings decide what a statement creates, or whether the server can run it at all. No
// other setting applies while the schema is created: it could only block that, as
// synchronous_standby_names would, or keep tests from sharing the cached directory.
const schemaSettings = ` allow_in_place_tablespaces allow_system_table_mods array_nulls backslash_quote bytea_output
 check_function_bodies createrole_self_grant datestyle default_table_access_method default_text_search_config
 default_toast_compression dynamic_library_path extension_control_path extra_float_digits intervalstyle
 lc_monetary lc_numeric lc_time lo_compat_privileges local_preload_libraries max_active_replication_origins
 max_locks_per_transaction max_prepared_transactions max_replication_slots max_stack_depth max_wal_senders
 max_worker_processes password_encryption quote_all_identifiers row_security scram_iterations search_path
 session_preload_libraries session_replication_role shared_preload_libraries standard_conforming_strings
 timezone timezone_abbreviations track_commit_timestamp transform_null_equals wal_level xmlbinary xmloption`

// forSchema returns the schemaSettings, and those of extensions and applications.
func (s settings) forSchema() settings {
	names, kept := strings.Fields(schemaSettings), settings{}
	for name, value := range s {
		if slices.Contains(names, name) || strings.Contains(name, ".") {
			kept[name] = value
		}
	}
	return kept
}
