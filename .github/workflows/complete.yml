# Runs each part of the complete mode on a machine of its own, every night and on request.
name: complete
on:
  workflow_dispatch:
  schedule: [{ cron: "17 2 * * *" }]
permissions: { contents: read }
jobs:
  list:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    outputs: { parts: "${{ steps.list.outputs.parts }}" }
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: echo "parts=$(.ci/run --list | jq -Rcn '[inputs]')" >>"$GITHUB_OUTPUT"
  part:
    needs: list
    strategy:
      fail-fast: false
      matrix: { part: "${{ fromJSON(needs.list.outputs.parts) }}" }
    uses: ./.github/workflows/ci.yml
    with: { arguments: "--part ${{ matrix.part }}" }
