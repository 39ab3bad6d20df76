# Sourced by the scripts that need database servers. It installs what is missing, and sets
# other_servers to a DST_PATH with PostgreSQL 18 and Valkey, if conda-forge is at hand.

server_dir=${XDG_CACHE_HOME:-$HOME/.cache}/dst-tools

# from_conda NAME PACKAGE... installs packages once, and prints their directory of programs.
from_conda() {
	[ -d "$server_dir/$1/bin" ] || micromamba create -q -y -p "$server_dir/$1" --override-channels -c conda-forge "${@:2}" >&2
	echo "$server_dir/$1/bin"
}

# from_debian PACKAGE... installs packages.
from_debian() {
	local sudo
	sudo=$([ "$(id -u)" = 0 ] || echo sudo)
	$sudo apt-get -q update
	$sudo env DEBIAN_FRONTEND=noninteractive apt-get -q install -y --no-install-recommends "$@"
}

other_servers=
if command -v micromamba >/dev/null; then
	other_servers=$(from_conda postgresql-18 postgresql=18):$(from_conda valkey valkey-server)
fi

doctor=$(go run ./cmd/dst doctor || true)
for pair in postgres:postgresql redis:redis-server; do
	package=${pair#*:}
	if grep -q "^ok  *${pair%:*} " <<<"$doctor"; then
		continue
	elif command -v micromamba >/dev/null; then
		DST_PATH=$(from_conda "$package" "$package")${DST_PATH:+:$DST_PATH}
		export DST_PATH
	else
		from_debian "$package"
	fi
done

# conda-forge lacks most of these.
missing=()
for pair in mariadbd:mariadb-server nginx:nginx-light haproxy:haproxy pgbouncer:pgbouncer memcached:memcached mosquitto:mosquitto; do
	PATH=$PATH:/usr/sbin command -v "${pair%:*}" >/dev/null || missing+=("${pair#*:}")
done
[ ${#missing[@]} = 0 ] || from_debian "${missing[@]}"

# The main module's tests skip what is not available, so a gap must not go unnoticed here.
if go run ./cmd/dst doctor | grep -E '^limited +(commands|postgres|mysql|redis) '; then
	exit 1
fi
