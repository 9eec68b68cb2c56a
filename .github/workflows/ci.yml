name: CI

on:
  pull_request:
  schedule:
    - cron: '17 3 * * *'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: ${{ github.event_name == 'pull_request' && 'README commands' || 'Full suite' }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.event_name == 'pull_request' && 20 || 90 }}
    steps:
      - uses: actions/checkout@v5
        with:
          # Some tests build earlier commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 24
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
        if: github.event_name == 'pull_request'
        run: ./setup.sh && npx swimbench run --duration 30s
      - name: Set up and run the tests
        if: github.event_name == 'pull_request'
        run: ./setup.sh --tests && npm test
      - name: Run every test
        if: github.event_name != 'pull_request'
        run: .ci/run
