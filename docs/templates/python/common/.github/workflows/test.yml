name: test
on:
  push:
  pull_request:
  schedule:
    - cron: "17 3 * * *"
env:
  # The git URL of Conclave. Write it here, or set the variable under Settings > Secrets and variables > Actions.
  CONCLAVE_REPOSITORY: ${{ vars.CONCLAVE_REPOSITORY }}
  # The full hash of a commit of Conclave; replace it to upgrade. Conclave is compiled only if the cache lacks this commit.
  CONCLAVE_VERSION: cba17a8b4218072c4807f106a74ea13b343fbab9
permissions: { contents: read }
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    # Docker's default profile gives external programs random addresses, with which a run may not be reproducible.
    container: { image: "debian:bookworm", options: --security-opt seccomp=unconfined }
    steps:
      - uses: actions/checkout@v7
      - uses: actions/cache/restore@v6
        id: cache
        with:
          path: /opt/conclave-wheel
          key: conclave-wheel-bookworm-${{ runner.arch }}-${{ env.CONCLAVE_VERSION }}
      - name: Build Conclave
        if: steps.cache.outputs.cache-hit != 'true'
        run: |
          apt-get update && apt-get install -y --no-install-recommends git make ca-certificates
          git init -q /tmp/conclave && cd /tmp/conclave
          git fetch --depth 1 "${CONCLAVE_REPOSITORY:?must be the git URL of Conclave}" "$CONCLAVE_VERSION"
          git checkout -q FETCH_HEAD
          make wheel SIMGRID=system
          install -D -m 644 -t /opt/conclave-wheel build/*.whl
      # A step of its own, so that failed tests do not discard the build.
      - uses: actions/cache/save@v6
        if: steps.cache.outputs.cache-hit != 'true'
        with:
          path: /opt/conclave-wheel
          key: ${{ steps.cache.outputs.cache-primary-key }}
      - name: Install Conclave
        run: |
          apt-get update && apt-get install -y --no-install-recommends python3-venv libpython3.11 python3-greenlet python3-pytest jq
          python3 -m venv --system-site-packages /opt/venv
          /opt/venv/bin/pip install --no-index /opt/conclave-wheel/*.whl
          echo /opt/venv/bin >>"$GITHUB_PATH"
      - name: Scenarios and searches
        run: |
          mkdir -p results
          conclave test scenarios --strict --seeds 3 --junit results/scenarios.xml --github --json >results/scenarios.json
      # A search in a test writes its counterexample to results/.
      - name: Tests
        run: python3 -m pytest -k 'not test_searches_find_no_violation'
      # Every night has other seeds, and a repeated job has the same ones. Some seeds warn by chance, so it is not strict.
      - name: Fresh seeds
        if: github.event_name == 'schedule'
        run: |
          conclave test scenarios --seed "$((GITHUB_RUN_NUMBER * 1000))" --seeds 100 \
            --junit results/fresh_seeds.xml --github --json >results/fresh_seeds.json
      - name: Reports of failed scenarios and counterexamples
        if: failure()
        run: |
          # Each line has an option for the failing seed, or `--`, and then a file.
          {
            jq -r '.scenarios[]? | select(.passed | not) |
              if .search.counterexample then "-- \(.search.counterexample)"
              elif .failed_seeds[0] then "--seed=\(.failed_seeds[0].seed) \(.file)"
              else "-- \(.file)" end' results/*.json
            find results -maxdepth 1 -name '*.yaml' -printf '-- %p\n'
          } | while read -r option file; do
            conclave report -o "results/$(echo "${file#./}" | tr / _).html" "$option" "$file" || true
          done
      - uses: actions/upload-artifact@v7
        if: always()
        with: { name: results, path: results }
