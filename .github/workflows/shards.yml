name: Shards

on:
  schedule:
    - cron: 17 2 * * *
  workflow_dispatch:
    inputs:
      soak:
        description: Run the soak shards instead of the ordinary ones
        type: boolean

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      shards: ${{ steps.list.outputs.shards }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        shell: bash
        env:
          SOAK: ${{ inputs.soak || false }}
        run: |
          shards=$(.ci/long | jq -Rnc --argjson soak "$SOAK" '[inputs | select(startswith("soak-") == $soak)]')
          echo "shards=$shards" >>"$GITHUB_OUTPUT"

  shard:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        shard: ${{ fromJSON(needs.list.outputs.shards) }}
    uses: ./.github/workflows/suite.yml
    with:
      name: ${{ matrix.shard }}
      command: .ci/long ${{ matrix.shard }}
