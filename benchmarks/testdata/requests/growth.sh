#!/usr/bin/env bash
# Prints the time and the memory of dst hunt -requests for lists and databases of several sizes.
# It needs dst, GNU time and PostgreSQL. The first line includes the build.
set -euo pipefail
cd "$(dirname "$0")"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
names=({a..z}{a..z})

measure() {
	local requests=$1 rows=$2 name table method
	echo "CREATE TABLE users AS SELECT id, md5(id::text) AS name FROM generate_series(1, $rows) id; ALTER TABLE users ADD PRIMARY KEY (id);" >"$work/schema.sql"
	: >"$work/api.http"
	for name in "${names[@]:0:requests/4}"; do
		table=things_$name
		echo "CREATE TABLE $table (id serial PRIMARY KEY, n int);" >>"$work/schema.sql"
		printf '###\n# @name %s\nPOST /%s/0\n' "$name" "$table" >>"$work/api.http"
		for method in PUT GET DELETE; do
			printf '###\n%s /%s/{{%s.response.body.$.id}}\n' "$method" "$table" "$name" >>"$work/api.http"
		done
	done
	command time -f "$requests requests, $rows rows: %U + %S CPU seconds, %M KiB in the largest process" \
		dst hunt -requests "$work/api.http" -time 1h -with "postgres schema=$work/schema.sql" -env DATABASE_URL='postgres://localhost/postgres?sslmode=disable' . 2>&1 | tail -n 2
}

measure 20 1000
measure 20 1000
measure 200 1000
measure 20 10000
