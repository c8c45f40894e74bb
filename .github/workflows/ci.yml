# Runs .ci/run, which installs what it needs, for each pull request and each commit on main. complete.yml calls it for each part.
name: ci
on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
    inputs: { arguments: { type: string, required: true } }
permissions: { contents: read }
jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # The tests of the packages need namespaces, and those of child processes need an init process.
    container: { image: "debian:bookworm", options: --privileged --init }
    env: { CCACHE_DIR: /ccache, CCACHE_MAXSIZE: 1G }
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates make curl bzip2 zstd
      - uses: actions/checkout@v7
        with: { fetch-depth: 0 }  # the lint and some tests read earlier commits
      - uses: mamba-org/setup-micromamba@v3
      - uses: actions/cache@v6
        with:
          path: /ccache
          # A cache is never changed once its key exists, so each part of the complete mode has a key of its own.
          key: "ccache-(${{ inputs.arguments }})-${{ github.sha }}"
          restore-keys: |
            ccache-(${{ inputs.arguments }})-
            ccache-
      - run: git config --global --add safe.directory '*' && .ci/run ${{ inputs.arguments }}
