# Sourced by the scripts that compare the working tree with the last release.

release=74d43e0e

# Lint applies to the code that was written after this earlier release.
lint_base=3efe85c

# Pinned tools and their caches live outside the repository.
tools=${XDG_CACHE_HOME:-$HOME/.cache}/dst-tools

for commit in "$release" "$lint_base"; do
	if ! git cat-file -e "$commit^{commit}"; then
		echo "$0: expected the release $commit in this clone, but it is missing:" \
			"run 'git fetch --unshallow', or clone with the full history" >&2
		exit 2
	fi
done
