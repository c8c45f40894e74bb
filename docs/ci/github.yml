# Runs your scenarios as regression tests. Copy this file to .github/workflows/scenarios.yml in your project.
name: scenarios
on: [push, pull_request]
jobs:
  test:
    runs-on: ubuntu-latest
    container: debian:bookworm
    steps:
      - uses: actions/checkout@v4
      - name: Get Conclave
        run: |
          apt-get update && apt-get install -y --no-install-recommends git make ca-certificates
          git clone --depth 1 "$CONCLAVE_REPOSITORY" conclave
          make -C conclave build TARGET="--target conclave"
        env:
          CONCLAVE_REPOSITORY: ${{ vars.CONCLAVE_REPOSITORY }}
      - name: Scenarios
        run: conclave/build/conclave test my/scenarios --junit scenarios.xml
      - uses: actions/upload-artifact@v4
        if: always()
        with: { name: scenarios, path: scenarios.xml }
