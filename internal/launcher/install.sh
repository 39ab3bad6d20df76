# Installs the servers and tools that the base image lacks. An image without apt stays as it is.
set -eu
command -v apt-get >/dev/null || exit 0

packages=
# need PACKAGE PROGRAM-OR-FILE... adds the package unless one of the others exists.
need() {
	package=$1
	shift
	for name; do
		if [ -e "$name" ] && [ "$name" != "${name#/}" ] || command -v "$name" >/dev/null; then return; fi
	done
	packages="$packages $package"
}
need postgresql /usr/lib/postgresql/*/bin/postgres postgres
need mariadb-server mariadbd mysqld
need redis-server redis-server valkey-server
need locales /usr/share/i18n/locales/en_US
need tzdata /usr/share/zoneinfo/UTC
need git git
need gcc gcc
need libc6-dev /usr/include/stdio.h
[ -n "$packages" ] || exit 0

# The packages must not start their servers.
printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d
chmod +x /usr/sbin/policy-rc.d
apt-get -q update
DEBIAN_FRONTEND=noninteractive apt-get -q install -y --no-install-recommends $packages
rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb
