# Sourced by .ci/long: installed programs on arm64, in a virtual machine without a network.

# arm64_system prints a directory with Debian's kernel, and with a file system that has the servers.
arm64_system() (
	dir=$server_dir/arm64 root=$bin/root
	[ ! -f "$dir/initrd" ] || { echo "$dir"; exit; }
	mmdebstrap --quiet --variant=extract --arch=arm64 bookworm "$root" --include=linux-image-arm64,busybox-static,base-files \
		--include=postgresql,redis-server,mariadb-server,dash,bash,coreutils,sed,grep,findutils,hostname,libc-bin,tzdata >&2
	mkdir -p "$dir" "$root/modules" "$root/work"
	mv "$root"/boot/vmlinuz-* "$dir/kernel"
	# In the order of their dependencies.
	modules='virtio_mmio netfs fscache 9pnet 9pnet_virtio 9p'
	for m in $modules; do find "$root/lib/modules" -name "$m.ko" -exec mv {} "$root/modules" \; ; done
	rm -rf "$root"/lib/modules "$root"/usr/lib/{linux-image-*,postgresql/*/lib/{bitcode,llvmjit*},*/lib{LLVM,z3}*} "$root"/usr/share/{doc,man,locale}
	cat >"$root/init" <<-END
		#!/bin/busybox sh
		export PATH=/usr/bin:/bin:/usr/sbin HOME=/root
		busybox mount -t proc proc /proc
		busybox mount -t devtmpfs dev /dev
		for m in $modules; do busybox insmod /modules/\$m.ko; done
		busybox mount -t 9p -o trans=virtio,msize=512000 work /work
		cd /work
		bash -eu -o pipefail run
		echo \$? >/work/status
		busybox poweroff -f
	END
	chmod +x "$root/init"
	(cd "$root" && find . | cpio --quiet -o -H newc) >"$dir/initrd.new"
	mv "$dir/initrd.new" "$dir/initrd"
	echo "$dir"
)

# on_arm64 CPU DIR runs the script DIR/run. The machine sees DIR as /work.
on_arm64() {
	local system
	system=$(arm64_system)
	qemu-system-aarch64 -machine virt -cpu "$1" -smp 1 -m 4G -nic none -display none -monitor none -serial stdio -no-reboot \
		-kernel "$system/kernel" -initrd "$system/initrd" -append 'quiet panic=-1 mitigations=off' \
		-fsdev "local,id=work,path=$2,security_model=none" -device virtio-9p-device,fsdev=work,mount_tag=work </dev/null
	[ "$(cat "$2/status")" = 0 ]
}

# arm64_tests DIR builds the tests for the machine, and saves a failure on this one.
arm64_tests() (
	export GOWORK=off CGO_ENABLED=0
	"$bin/dst" test -C examples/databases -tags planted -vet=off -c -o "$bin/amd64.test" ./servers
	(cd "$1" && ! "$bin/amd64.test" -test.run LostCommit -dst.shrink=1m >"$bin/log")
	grep -h ' do .* on db' "$1"/testdata/dst/TestLostCommit/* || { cat "$bin/log"; exit 1; }

	export GOARCH=arm64 CC=aarch64-linux-gnu-gcc
	"$bin/dst" test -C examples/databases -tags planted -vet=off -c -o "$1/servers.test" ./servers
	"$bin/dst" test -vet=off -c -o "$1/" ./internal/tests/{commands,mysql} ./internal/kernel/native{,/stub}
	CGO_ENABLED=1 "$bin/dst" test -tags executables -vet=off -c -o "$1/" ./internal/tests/executables
	# The machine has no compiler, so its cc copies the one program that the tests compile.
	"$CC" -mbranch-protection=standard internal/tests/commands/testdata/abi.c -w -pthread -lm -lrt -o "$1/abi"
	printf '#!/bin/bash\ncp /work/abi "${!#}"\n' >"$1/cc"
	chmod +x "$1/cc"
)

# Two machines run at once. Their CPUs differ in pointer authentication, SVE, atomics and caches.
arm64() (
	[ "$(go env GOHOSTARCH)" = amd64 ] || { echo "arm64: expected an amd64 machine; here, .ci/run tests the same" >&2; exit 2; }
	install_servers
	command -v qemu-system-aarch64 mmdebstrap cpio aarch64-linux-gnu-gcc | [ "$(wc -l)" = 4 ] ||
		from_debian qemu-system-arm mmdebstrap cpio gcc-aarch64-linux-gnu libc6-dev-arm64-cross
	arm64_system >/dev/null
	mkdir "$bin/old"
	arm64_tests "$bin/old"
	cat >"$bin/old/run" <<-'END'
		export PATH=/work:$PATH DST_WORKERS=0 DST_SHRINK=0
		cp -r ./*.test testdata /tmp && cd /tmp
		run() { echo "=== $* (at $SECONDS s)" && "$@"; }
		DST_CHILD=workload PROGRAM=/work/abi run ./commands.test -test.run TestChild -dst.seeds=2 -dst.v | tee /work/runs
		run ./servers.test -test.run 'PowerLoss$' -dst.seeds=10 -dst.v | tee -a /work/runs
	END
	cp -r "$bin/old" "$bin/new"
	cat >>"$bin/old/run" <<-'END'
		run ./servers.test -test.v -test.run 'AsynchronousCommit|EverySecond' -dst.seeds=3
		run ./servers.test -test.run LostCommit -dst.seeds=kept -test.v | tee log || true
		grep -q 'FAIL: TestLostCommit/kept=' log && grep -q 'missing effect' log || exit 1
		run ./commands.test -test.short -test.run 'ManPages|Failures|OptionalFeatures|Surroundings|Faults|Untouched|Refusing' -dst.seeds=2
		run ./native.test
		run ./stub.test
		run ./executables.test -test.run 'PowerLoss|Surroundings|Crashes'
	END
	cat >>"$bin/new/run" <<-'END'
		run ./mysql.test -test.v -test.run PowerLoss -dst.seeds=2
	END
	on_arm64 max,pauth-impdef=on "$bin/new" >"$bin/new.log" 2>&1 &
	trap 'kill $(pgrep -P $!) 2>/dev/null || true' EXIT
	on_arm64 cortex-a72 "$bin/old"
	wait $! || { cat "$bin/new.log"; exit 1; }
	cat "$bin/new.log"
	diff <(grep ^seed= "$bin/old/runs") <(grep ^seed= "$bin/new/runs")
	echo "$(grep -c ^seed= "$bin/old/runs") equal fingerprints"
)
