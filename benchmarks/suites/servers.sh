#!/bin/bash
# Usage: servers.sh COMMAND...
#
# Starts real servers, runs the command, and prints only the command's output. Run it as root, in
# new network, mount and PID namespaces; the servers end with the namespaces.
#
# WITH_postgres, WITH_mysql or WITH_redis starts that server if it is set. The value is SQL to run
# first. WITH_program is a service to start last. The logs are in /run.
set -eu
PATH=${DST_PATH:+$DST_PATH:}$PATH:$(printf '%s:' /usr/lib/postgresql/*/bin)/usr/sbin
ip link set lo up
mount -t tmpfs tmpfs /run

retry() {
	for _ in $(seq 600); do
		"$@" >/dev/null 2>&1 && return
		sleep 0.2
	done
	echo "still failing after two minutes: $*" >&2
	tail /run/*.log >&2
	exit 1
}

ports() { ss -Hltn | wc -l; }
moreports() { [ "$(ports)" -gt "$1" ]; }

if [ -v WITH_postgres ]; then
	install -d -o postgres /run/postgresql
	runuser -u postgres -- env PATH="$PATH" sh -c 'cd /run/postgresql &&
		initdb -A trust -E UTF8 --locale=C.UTF-8 data && pg_ctl -D data start' >/run/postgres.log 2>&1
	psql -q -U postgres -v ON_ERROR_STOP=1 <<<"$WITH_postgres"
fi
if [ -v WITH_mysql ]; then
	install -d -o mysql /run/mysqld
	mariadb-install-db --no-defaults --user=mysql --datadir=/run/mysqld/data --skip-test-db \
		--auth-root-authentication-method=normal >/run/mysql.log 2>&1
	mariadbd --no-defaults --user=mysql --datadir=/run/mysqld/data --socket=/run/mysqld/mysqld.sock \
		--character-set-server=utf8mb4 --skip-name-resolve >>/run/mysql.log 2>&1 &
	retry mariadb --no-defaults -u root -e 'SELECT 1'
	mariadb --no-defaults -u root <<<"$WITH_mysql"
fi
if [ -v WITH_redis ]; then
	redis-server --dir /run >/run/redis.log 2>&1 &
	retry redis-cli ping
fi
if [ -v WITH_program ]; then
	before=$(ports)
	"$WITH_program" >/run/program.log 2>&1 &
	retry moreports "$before"
fi
"$@"
