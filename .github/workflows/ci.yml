# Runs .ci/run, which installs what it needs, for each pull request and each commit on main.
name: ci
on:
  pull_request:
  push:
    branches: [main]
permissions: { contents: read }
jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # The tests of the packages need namespaces, and those of child processes need an init process.
    container: { image: "debian:bookworm", options: --privileged --init }
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates make curl bzip2
      - uses: actions/checkout@v7
        with: { fetch-depth: 0 }  # the lint and the tests of compatibility read earlier releases
      - uses: mamba-org/setup-micromamba@v3
      - run: git config --global --add safe.directory '*' && .ci/run
