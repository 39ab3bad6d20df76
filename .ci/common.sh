# Sourced by the scripts that run tests, in the repository's root.

newer=go1.27.3 # the second supported release; go downloads it

# By default the race detector sleeps for a second at exit, and the tests start hundreds of processes.
export GORACE=atexit_sleep_ms=0

bin=$(mktemp -d)
trap 'rm -rf "$bin"' EXIT

build_commands() { go build -o "$bin/" ./cmd/dst ./internal/tests/ci; }

# fail LINE... prints a problem, and fails.
fail() {
	printf '%s\n' "$@" >&2
	return 1
}

# measure NAME COMMAND... runs a command, and records its row of the table. A function goes on after
# one of its commands has failed.
measure() (
	set +e -E
	result=ok TIMEFORMAT='%0R %0U %0S'
	trap 'result=FAILED' ERR
	{ time "${@:2}" 2>&3 3>&-; } 3>&2 2>"$bin/$1.time"
	read -r real user system <"$bin/$1.time"
	printf '%-12s %6d %6d  %s\n' "$1" "$real" $((user + system)) "$result" >"$bin/$1.row"
	echo "=== $1: $result, $real s"
)

# summarize NAME... prints the table, and fails if one of its rows has.
summarize() {
	printf '\n%-12s %6s %6s\n' step 'wall s' 'CPU s'
	local name failed=()
	for name; do
		cat "$bin/$name.row" || true
		grep -qs ' ok$' "$bin/$name.row" || failed+=("$name")
	done
	printf '%-12s %6d\n' total "$SECONDS"
	[ ${#failed[@]} = 0 ] || fail "failed: ${failed[*]}; repeat with $0 ${failed[*]}"
}
