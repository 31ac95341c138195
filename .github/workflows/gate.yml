name: Gate

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: gate-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  gate:
    strategy:
      fail-fast: false
      matrix:
        node: [20, 24] # the oldest that the client supports, and one that is still maintained
    uses: ./.github/workflows/suite.yml
    with:
      name: gate-node-${{ matrix.node }}
      node: ${{ matrix.node }}
      command: .ci/run
