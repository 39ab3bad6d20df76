# Sourced by the scripts that run tests, in the repository's root. It builds the commands into $bin.

newer=go1.27.3 # the second supported release; go downloads it

# The modules whose tests need PostgreSQL and Redis.
with_databases=(examples/{databases,recipes,shop})

# By default the race detector sleeps for a second at exit, and the tests start hundreds of processes.
export GORACE=atexit_sleep_ms=0

bin=$(mktemp -d)
trap 'rm -rf "$bin"' EXIT
go build -o "$bin/" ./cmd/dst ./internal/tests/ci
