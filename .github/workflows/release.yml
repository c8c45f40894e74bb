# Builds and tests the wheel and the Debian packages of a tag, or of the commit for which it is started by hand, and uploads them as an artifact.
name: release
on:
  workflow_dispatch:
  push:
    tags: ["v*"]
permissions: { contents: read }
jobs:
  packages:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container: debian:bookworm
    steps:
      # With git the checkout is a clone, from which the build learns its commit.
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
      - name: Build
        run: |
          apt-get install -y --no-install-recommends make
          git config --global --add safe.directory "$PWD"
          make package wheel
          install -D -m 644 -t build/release build/*.deb build/*.whl
      - name: Test
        run: |
          apt-get install -y --no-install-recommends ./build/release/*.deb python3-venv
          python3 -m venv --system-site-packages /opt/venv
          /opt/venv/bin/pip install --no-index --ignore-installed --no-deps build/release/*.whl
          version=$(sed -n 's/^version = "\(.*\)"$/\1/p' pyproject.toml)
          [ "$GITHUB_REF_TYPE" != tag ] || [ "$GITHUB_REF_NAME" = "v$version" ]
          cd /opt
          for program in /usr/bin/conclave /opt/venv/bin/conclave; do
            "$program" --version | grep -Fx "conclave $version"
            "$program" test scenarios/pipeline scenarios/python
          done
      - uses: actions/upload-artifact@v7
        with: { name: packages, path: build/release }
