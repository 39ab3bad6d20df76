# A GitHub workflow for a module with dst tests. docs/ci.md in dst's repository explains it.
name: dst
on:
  pull_request:
  schedule:
    - cron: "0 2 * * *"
env:
  GOPRIVATE: github.com/dstkit/dst
  DST_GIT_URL: ${{ vars.DST_GIT_URL }}
jobs:
  check:
    runs-on: ubuntu-24.04
    steps:
      - &checkout
        uses: actions/checkout@v4
        with: { fetch-depth: 0 } # for dst.Main with a git revision
      - &go
        uses: actions/setup-go@v5
        id: go
        with: { go-version: "1.26", cache: false }
      - &cache # the simulation toolchain and what it has compiled
        uses: actions/cache@v4
        with:
          path: |
            ~/.cache/dst
            ~/.cache/go-build
            ~/go/pkg/mod
          key: dst-${{ runner.arch }}-${{ steps.go.outputs.go-version }}-${{ hashFiles('**/go.sum') }}
      - &servers # dst needs only their programs, not running services
        run: sudo apt-get update && sudo apt-get install -y postgresql-16 redis-server
      - run: git config --global url."$DST_GIT_URL".insteadOf https://github.com/dstkit/dst
      - run: go -C simtest install tool
      - run: dstvet -ci ./...
      - run: dst test -junit=reports/sim.xml ./simtest
      - run: dst hunt -time=10m -baseline=flaky.txt -junit=reports/hunt.xml ./...
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: check
          path: |
            reports
            simtest/**/testdata/dst
            /tmp/dst-*/
  sweep:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8]
    env:
      DST_PART: ${{ matrix.shard }}/8
      DST_JSON: ${{ github.workspace }}/results/${{ matrix.shard }}.json
    steps:
      - *checkout
      - *go
      - *cache
      - *servers
      - run: git config --global url."$DST_GIT_URL".insteadOf https://github.com/dstkit/dst
      - run: go -C simtest install tool && mkdir results
      - run: dst test -timeout 5h ./simtest -dst.from=new -dst.seeds=100000 -dst.shrink=0 || true
      - uses: actions/upload-artifact@v4
        if: always()
        with: { name: "results-${{ matrix.shard }}", path: results, overwrite: true }
  report:
    needs: sweep
    if: always() && github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    steps:
      - *checkout
      - *go
      - *cache
      - *servers
      - run: git config --global url."$DST_GIT_URL".insteadOf https://github.com/dstkit/dst
      - run: go -C simtest install tool
      - uses: actions/download-artifact@v4
        with: { pattern: "results-*", path: results, merge-multiple: true }
      - uses: actions/cache/restore@v4
        with: { path: last.json, key: "dst-report-${{ github.run_id }}", restore-keys: dst-report- }
      - run: dst test -timeout 1h ./simtest -dst.diagnose="$PWD/results/*.json" -dst.json="$PWD/results/causes.json" || true
      - run: dst report -earlier=last.json -json=last.json -fail-on=new -html=pages/index.html -markdown="$GITHUB_STEP_SUMMARY" results/*.json
      - uses: actions/cache/save@v4
        if: always()
        with: { path: last.json, key: "dst-report-${{ github.run_id }}" }
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: report
          overwrite: true
          path: |
            pages
            results
