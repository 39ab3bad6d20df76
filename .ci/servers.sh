# Sourced by the scripts whose tests need servers and other programs. They come from Debian, as the
# manual recommends, and from conda-forge only if Debian lacks them.

server_dir=${XDG_CACHE_HOME:-$HOME/.cache}/dst-tools

# from_conda NAME PACKAGE... installs packages once, and prints their directory of programs.
from_conda() {
	[ -d "$server_dir/$1/bin" ] || micromamba create -q -y -p "$server_dir/$1" --override-channels -c conda-forge "${@:2}" >&2 || return
	echo "$server_dir/$1/bin"
}

# from_debian PACKAGE... installs packages.
from_debian() {
	local sudo=
	[ "$(id -u)" = 0 ] || sudo=sudo
	$sudo apt-get -q update
	$sudo env DEBIAN_FRONTEND=noninteractive apt-get -q install -y --no-install-recommends "$@"
}

# install_servers installs what the tests of .ci/run need, unless the machine has it.
install_servers() {
	local pair missing=()
	compgen -G '/usr/lib/postgresql/*/bin/postgres' >/dev/null || missing+=(postgresql)
	for pair in redis-server:redis-server mariadbd:mariadb-server nginx:nginx-light haproxy:haproxy \
		pgbouncer:pgbouncer memcached:memcached mosquitto:mosquitto chromium:chromium \
		/usr/bin/python3:python3 gcc:gcc objdump:binutils patch:patch; do
		PATH=$PATH:/usr/sbin command -v "${pair%:*}" >/dev/null || missing+=("${pair#*:}")
	done
	[ ${#missing[@]} = 0 ] || from_debian "${missing[@]}"
}

# other_servers prints a DST_PATH with PostgreSQL 18 and Valkey, which Debian 12 lacks.
other_servers() {
	local postgres valkey
	postgres=$(from_conda postgresql-18 postgresql=18) && valkey=$(from_conda valkey valkey-server) || return
	echo "$postgres:$valkey"
}
