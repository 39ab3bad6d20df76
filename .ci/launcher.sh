# Sourced by .ci/long: the suite that needs podman. Its containers have no network.

# base_image imports a minimal Debian as the image $1. The packages that dst installs are in a
# directory of it, so that the build of dst's own image needs no network.
base_image() {
	local root=$bin/base
	! podman image exists "$1" || return 0
	debootstrap --variant=minbase bookworm "$root" >/dev/null
	cp /etc/resolv.conf /etc/hosts "$root/etc"
	chroot "$root" apt-get -qq update
	chroot "$root" apt-get -qq install --download-only --no-install-recommends $(awk '$1 == "need" { print $2 }' internal/launcher/install.sh)
	mv "$root/var/cache/apt/archives" "$root/packages"
	(cd "$root/packages" && for f in *%3a*; do mv "$f" "${f//%3a/.}"; done && dpkg-scanpackages . >Packages 2>/dev/null)
	echo 'deb [trusted=yes] file:/packages ./' >"$root/etc/apt/sources.list"
	tar -C "$root" -c . | podman import --quiet - "$1"
	rm -rf "$root"
}

# same_runs FLAG... compares PostgreSQL's runs on this machine with those in a container that has only
# the server's files. It lacks /sbin and /etc/alternatives, and has a stray file among the time zones.
same_runs() {
	local root=$bin/minimal programs
	local test=(-test.run='^TestChaos$' -dst.seeds=50 -dst.v -dst.workers=0 -dst.shrink=0 -units=/dev/null)
	mkdir -p "$root"/{tmp,proc,usr/{bin,lib,lib64}}
	ln -s usr/bin usr/lib usr/lib64 "$root"
	GOWORK=off CGO_ENABLED=0 "$bin/dst" test -C examples/databases -vet=off -c -o "$root/cost.test" ./cost
	programs=(/usr/bin/{sh,locale} /usr/lib/postgresql/*/bin/{postgres,initdb,psql})
	for file in "${programs[@]}" $(ldd "${programs[@]}" | grep -o '/lib[^ :]* (' | tr -d '(' | sort -u); do
		tar -c -C / "usr/${file#/usr/}" "$(realpath "$file" | cut -c2-)" | tar -x -C "$root"
	done
	tar -c -C / --ignore-failed-read usr/{lib,share}/postgresql usr/lib/{ssl,locale} usr/share/zoneinfo | tar -x -C "$root"
	touch "$root/usr/share/zoneinfo/README"
	# A seed may fail, since the workload need not succeed under all faults.
	"$root/cost.test" "${test[@]}" | grep '^seed=' >"$bin/outside" || true
	podman run --rm --network none "$@" -e HOME=/tmp --rootfs "$root" /cost.test "${test[@]}" | grep '^seed=' >"$bin/inside" || true
	diff "$bin/outside" "$bin/inside"
	[ "$(wc -l <"$bin/inside")" = 50 ] || { echo "launcher: expected 50 fingerprints, found $(wc -l <"$bin/inside")" >&2; return 1; }
	echo "50 equal fingerprints"
}

launcher() (
	[ "$(id -u)" = 0 ] || { echo "launcher: expected root, found user $(id -u)" >&2; exit 2; }
	install_servers
	command -v podman runc debootstrap dpkg-scanpackages | [ "$(wc -l)" = 4 ] || from_debian podman runc debootstrap dpkg-dev
	# Podman's own limits may be above what this machine allows.
	flags=(--runtime runc --ulimit "nofile=$(ulimit -Hn)" --ulimit nproc=4096)
	same_runs "${flags[@]}"
	base_image localhost/dst-test-base
	PODMAN_RUN=$(date +%s) PODMAN_IMAGE=localhost/dst-test-base PODMAN_FLAGS=${flags[*]} go test -count=1 -timeout 40m ./cmd/dst -run 'TestScript/container_'
)
