# The suite recipes of .ci/long, which sources this file. It follows examples/ci/README.md with the test of Serf
# v0.9.2, in namespaces that have no network. DST_SEEDS selects the seeds (default 96).

recipes() (
	[ "$(id -u)" = 0 ] || fail "recipes: expected root, found user $(id -u)"
	from_debian slurmctld slurmd slurm-client munge parallel openssh-server rsync iproute2 jq
	"$(from_conda actionlint actionlint)/actionlint" - <examples/ci/github.yml
	GOWORK=off go -C internal/tests/manual/testdata/manifest run . <examples/ci/job.yaml

	export repo=$PWD seeds=${DST_SEEDS:-96} PATH=$bin:$PATH:/usr/sbin GOWORK=off GOFLAGS=-vet=off
	unset DST_SEEDS
	mkdir -p "$bin/m/store"
	cp benchmarks/causes/testdata/serf/*.go "$bin/m/store"
	cp benchmarks/causes/testdata/serf/go.{mod,sum} "$bin/m"
	cd "$bin/m"
	go mod edit -replace="github.com/dstkit/dst=$repo"
	dst test -c -o /dev/null ./store # downloads its modules, and those of dst.Main
	unshare --net --pid --fork --mount-proc bash -Eeuo pipefail -c '. "$repo/.ci/recipes.sh"; follow_recipes'
)

follow_recipes() {
	trap 'echo "failed: $BASH_COMMAND" >&2' ERR
	ip link set lo up
	start_slurm
	slurm_sweep
	slurm_faults
	ssh_sweep
}

# block LANGUAGE HEADING prints the first block of code in a section of the recipes.
block() {
	sed -n "/^## $2\$/,\$p" "${repo:-.}/examples/ci/README.md" | sed -n "/^\`\`\`$1\$/,/^\`\`\`\$/{/^\`\`\`\$/q;/^\`\`\`/!p}" |
		sed "s/seeds=100000/seeds=${seeds:-100000}/"
}

# exits STATUS COMMAND... runs a command that must have an exit status.
exits() {
	local status=0
	"${@:2}" || status=$?
	[ $status = "$1" ] || { echo "expected status $1, found $status: ${*:2}" >&2; return 1; }
}

# await COMMAND... repeats a command until it succeeds.
await() {
	for _ in $(seq 3000); do
		"$@" 2>/dev/null && return
		sleep 0.2
	done
	echo "still false after ten minutes: $*" >&2
	return 1
}

# causes STATUS FILE... prints the counts and the causes of some results.
causes() {
	exits "$1" dst report -json=merged.txt "${@:2}" >/dev/null
	jq -c '.tests[] | [.counts.ran, .counts.failed], (.causes[] | [.seeds, .needs, .checks[0]])' merged.txt
}

start_slurm() {
	local dir=$PWD/slurm node
	mkdir -p "$dir/state"
	ip addr add 10.9.0.1/32 dev lo # Slurm resolves no name unless there is an address outside 127/8
	(umask 077 && head -c 1024 /dev/urandom >"$dir/key")
	munged --force --key-file="$dir/key" --socket="$dir/socket" --pid-file="$dir/pid" --log-file="$dir/log" --seed-file="$dir/seed"
	export SLURM_CONF=$dir/slurm.conf
	cat >"$SLURM_CONF" <<-END
		ClusterName=test
		SlurmctldHost=$(hostname -s)(127.0.0.1)
		SlurmUser=root
		AuthInfo=socket=$dir/socket,cred_expire=5
		StateSaveLocation=$dir/state
		SlurmdSpoolDir=$dir/spool-%n
		SlurmctldPidFile=$dir/controller.pid
		SlurmdPidFile=$dir/%n.pid
		MinJobAge=7200
		ProctrackType=proctrack/linuxproc
		TaskPlugin=task/none
		SelectType=select/cons_tres
		SlurmdParameters=config_overrides
		NodeName=n[1-2] NodeHostname=$(hostname -s) NodeAddr=127.0.0.1 Port=17001-17002 CPUs=1
		PartitionName=all Nodes=ALL Default=YES State=UP
	END
	slurmctld
	for node in n1 n2; do slurmd -N $node; done
}

# The shards give the causes of one machine, and each cause has one report and one saved failure.
slurm_sweep() {
	exits 1 bash -ec "$(block sh Slurm)"
	cd store
	sed -n '/^ *seeds  minimized/,$p' results/report.txt
	[ "$(squeue -h -t all -r -o %N | sort -u | xargs)" = 'n1 n2' ]
	mv testdata saved
	exits 1 ./store.test -dst.seeds="$seeds" -dst.json=alone.json >alone.log
	rm -r testdata
	diff <(causes 1 alone.json) <(causes 1 results/*.json)
	[ "$(cat results/?.json | jq -s 'map(select(.report.diagnosis)) | length')" = 0 ]
	[ "$(find saved -type f | wc -l)" = "$(jq -s 'map(select(.report.diagnosis)) | length' results/causes.json)" ]
	causes 1 results/?.json >undiagnosed.txt
	mv results whole
}

# Of the tasks 101 to 108, one is killed and one is requeued.
slurm_faults() {
	local array
	mkdir results
	eval "$(block sh Slurm | sed -n '/^array=/{N;s/array=1-8/array=101-108/p}')"
	await grep -q '"ended"' results/101.json
	scontrol requeue "${array}_101"
	await grep -q '"ended"' results/103.json
	scancel --full --signal=KILL "${array}_103"
	sbatch --wait --dependency="afterany:$array" --output=/dev/null --wrap true
	[ "$(grep -c '"plan"' results/101.json)" = 2 ]
	exits 3 dst report results/*.json >incomplete.txt
	grep -A1 '^incomplete: .* shard 3: ' incomplete.txt | tee gap.txt
	bash -c "$(tail -n 1 gap.txt)" >rest.log || true
	causes 1 results/*.json | diff undiagnosed.txt -
}

# The three machines are one, with an empty home directory. Without Serf's source, a leak may have several rows.
ssh_sweep() {
	local dir=$PWD/ssh
	mkdir -p "$dir/home/.ssh" "$dir/run/sshd"
	ssh-keygen -q -N '' -f "$dir/key"
	cp "$dir/key.pub" "$dir/home/.ssh/authorized_keys"
	printf 'HostName 127.0.0.1\nIdentityFile %s\nStrictHostKeyChecking no\n' "$dir/key" >"$dir/home/.ssh/config"
	mount --bind "$dir/run" /run
	mount --bind "$dir/home" ~root
	"$(command -v sshd)" -f /dev/null -h "$dir/key" -o ListenAddress=127.0.0.1
	bash -c "$(block sh 'A few machines with ssh')" || true
	diff <(grep -v '"kind":"leak"' undiagnosed.txt) <(causes 1 sweep.log | grep -v '"kind":"leak"')
}
