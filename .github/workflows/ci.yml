name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: ${{ matrix.stage }}
    runs-on: ubuntu-24.04
    timeout-minutes: 50
    strategy:
      fail-fast: false
      matrix:
        stage: [static, quick, logic, real, smoke, alone]
    steps:
      - uses: actions/checkout@v5
        with:
          # Some tests build earlier commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          cache: npm
      - name: Allow user namespaces, perf and strace
        run: |
          sudo sysctl -e -w kernel.apparmor_restrict_unprivileged_userns=0
          sudo sysctl -e -w kernel.perf_event_paranoid=1 kernel.kptr_restrict=0 kernel.yama.ptrace_scope=0
      - name: Install perf, which Ubuntu packages for each kernel
        run: |
          sudo apt-get update
          sudo apt-get install -y linux-tools-common "linux-tools-$(uname -r)"
      - name: Set up and run a benchmark
        if: matrix.stage == 'quick'
        run: ./setup.sh && npx swimbench run --duration 30s
      - run: .ci/run ${{ matrix.stage }}

  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          package-manager-cache: false
      - run: .ci/audit
