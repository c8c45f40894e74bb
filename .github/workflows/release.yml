# Builds and tests the wheel and the Debian packages of a tag, or of the commit for which it is started by hand, and uploads them as an artifact.
name: release
on:
  workflow_dispatch:
  push:
    tags: ["v*"]
jobs:
  packages:
    runs-on: ubuntu-latest
    container: debian:bookworm
    steps:
      - uses: actions/checkout@v4
      - name: Build
        run: |
          apt-get update && apt-get install -y --no-install-recommends make ca-certificates
          make package wheel
          install -D -m 644 -t build/release build/*.deb build/*.whl
      - name: Test
        run: |
          apt-get install -y --no-install-recommends ./build/release/*.deb python3-venv
          python3 -m venv --system-site-packages /opt/venv
          /opt/venv/bin/pip install --no-index --ignore-installed --no-deps build/release/*.whl
          cd /opt
          for program in /usr/bin/conclave /opt/venv/bin/conclave; do
            "$program" --version | grep -Fx "conclave ${GITHUB_REF_NAME#v}"
            "$program" test scenarios/pipeline scenarios/python
          done
      - uses: actions/upload-artifact@v4
        with: { name: packages, path: build/release }
