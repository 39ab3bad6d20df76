# Sourced by the scripts that compare the working tree with the last release.

release=3efe85c

# Pinned tools and their caches live outside the repository.
tools=${XDG_CACHE_HOME:-$HOME/.cache}/dst-tools

if ! git cat-file -e "$release^{commit}"; then
	echo "$0: expected the last release, commit $release, in this clone, but it is missing:" \
		"run 'git fetch --unshallow', or clone with the full history" >&2
	exit 2
fi
