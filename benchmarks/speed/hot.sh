#!/bin/bash
# Rewrites the list of functions that the linker of a simulation build places together: see
# ../README.md. Run it from the repository root. It needs Linux's perf.
set -euo pipefail
export LC_ALL=C
temp=$(mktemp -d)
trap 'rm -rf "$temp"' EXIT
go build -o "$temp/dst" ./cmd/dst

# profile WEIGHT PACKAGE FLAGS... prints the functions of a test, and repeats with WEIGHT those that
# are in several samples. It sorts the stacks, so functions follow their callers.
profile() {
	"$temp/dst" test -C "$2" -vet=off -c -o "$temp/test" . >&2
	(cd "$2" && perf record -q -e cpu-clock:u -F 10000 -g -o "$temp/data" "$temp/test" "${@:3}" >&2)
	perf script -i "$temp/data" -F ip,sym --no-inline --no-demangle |
		awk 'NF { sub(/^[ \t]*[0-9a-f]+ /, ""); stack = $0 "\t" stack; next } { print stack; stack = "" }' |
		sort | tr '\t' '\n' | awk -v weight="$1" '++samples[$0] <= 2 { print (samples[$0] - 1) * weight "\t" $0 }'
}

# The functions of the shortest seeds come first, since those gain most.
{
	profile 1 ./examples/udpservice -test.run='^TestNaiveCalm$' -dst.seeds=1-15000 -dst.workers=0
	profile 2 ./internal/compare -test.run='^TestHTTPCrash$' -dst.seeds=1-15000 -dst.workers=0
	profile 0 ./examples/udpservice -test.run='^TestReliable$' -dst.seeds=1-150 -dst.workers=1
	profile 0 ./examples/walstore -test.run='^TestSweep$/^correct$/^Any$' -dst.seeds=1-100 -dst.workers=0
	profile 0 ./benchmarks -test.run='^$' -test.bench='Points|DiskWorld' -test.benchtime=0.5s
	profile 0 ./examples/serf -test.run='^TestTags$' -dst.seeds=1-10 -dst.workers=0 -dst.shrink=0
} | awk -F '\t' '
	# Only the standard library and the simulator are in every test binary.
	$2 ~ /dstkit\/dst\/(examples|benchmarks|internal\/compare)|^(github\.com\/[^d]|golang\.org)|#|^main\.|\.abi0$/ || $2 !~ /\./ { next }
	!($2 in weight) { names[++n] = $2 }
	{ weight[$2] += $1 }
	END { for (i = 1; i <= n; i++) print weight[names[i]] "\t" names[i] }' |
	sort -s -k1,1nr | cut -f2 >"$temp/list"
mv "$temp/list" internal/seam/files/cmd/link/internal/ld/dst_hot.list.txt
