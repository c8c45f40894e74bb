name: test
on: [push, pull_request]
jobs:
  test:
    runs-on: ubuntu-latest
    container: debian:bookworm
    steps:
      - uses: actions/checkout@v4
      - name: Install Conclave
        run: |
          apt-get update && apt-get install -y --no-install-recommends git make ca-certificates python3-pytest
          git clone --depth 1 "$CONCLAVE" /tmp/conclave
          make -C /tmp/conclave install
        env:
          CONCLAVE: ${{ vars.CONCLAVE_REPOSITORY }}
      - run: python3 -m pytest
      - run: conclave test scenarios --junit scenarios.xml
      - uses: actions/upload-artifact@v4
        if: always()
        with: { name: scenarios, path: scenarios.xml }
