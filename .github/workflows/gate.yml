name: gate

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  # The release workflow waits for the gate and for the extended tests.
  workflow_call:
    inputs:
      lists:
        description: The lists of steps to run, as a regular expression. See .ci/run --list.
        type: string
        required: true

permissions:
  contents: read

jobs:
  steps:
    name: list the steps
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        env:
          LISTS: ${{ inputs.lists || (github.event_name == 'schedule' && 'extended|explore') || 'gate' }}
        shell: bash
        run: .ci/run --list | sed -nE "s/^($LISTS)://p" | xargs | jq -Rr '"names=" + (split(" ") | tojson)' >>"$GITHUB_OUTPUT"

  linux:
    name: ${{ matrix.step }}
    needs: steps
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.event_name == 'schedule' && 350 || 90 }}
    strategy:
      fail-fast: false
      matrix:
        step: ${{ fromJSON(needs.steps.outputs.names) }}
    steps:
      - uses: actions/checkout@v4
        with:
          # The upgrade tests build the last release.
          fetch-depth: 0
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: actions/setup-go@v5
        with:
          go-version-file: .ci/etcd/3.7/go.mod
          cache-dependency-path: .ci/etcd/*/go.sum
      - uses: mamba-org/setup-micromamba@v2
      - run: sudo --preserve-env env "PATH=$PATH" .ci/run "$STEP"
        env:
          STEP: ${{ matrix.step }}
          # The step must end before the job does, or nothing prints its replay commands.
          QUOIN_DEADLINE_SECONDS: ${{ github.event_name == 'schedule' && 20400 || '' }}

  # The gate has no audit, because it needs the public registry, and its result changes without a commit.
  audit:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      # The programs bundle development dependencies.
      - run: npm audit --include=dev --package-lock-only

  macos:
    if: github.event_name != 'schedule'
    runs-on: macos-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - run: npm test
      - run: npm test -- --all --slow
