name: swimbench
description: Checks a membership implementation for correctness, and compares its performance with the base branch.
inputs:
  check:
    description: Arguments of `swimbench check`. If they begin with a flag, the subject is `.`. An empty string skips it.
    default: .
  compare:
    description: >-
      Arguments of `swimbench compare`. If they begin with a flag, the sides are `HEAD~1 HEAD`. Without `--fail-on`, a
      regression fails the job. An empty string skips it.
    default: HEAD~1 HEAD
  working-directory:
    description: The folder in which the commands run.
    default: .
  comment:
    description: Whether to comment on the pull request, `true` or `false`.
    default: 'true'
  token:
    description: The token for the comment. The commands do not get it.
    default: ${{ github.token }}
outputs:
  results:
    description: The folder with the reports and records.
    value: ${{ steps.run.outputs.results }}
runs:
  using: composite
  steps:
    # This includes a Node of its own, so the job's PATH stays as it is.
    - name: Install swimbench
      shell: bash
      run: |
        cd "$GITHUB_ACTION_PATH"
        npm ci --include=dev --no-audit --no-fund
        npm run build
    - name: Allow user namespaces, perf and strace
      if: runner.environment == 'github-hosted' && runner.os == 'Linux'
      shell: bash
      env:
        COMPARE: ${{ inputs.compare }}
      run: |
        sudo sysctl -e -w kernel.apparmor_restrict_unprivileged_userns=0
        if [ -n "$COMPARE" ]; then
          sudo sysctl -e -w kernel.perf_event_paranoid=1 kernel.kptr_restrict=0 kernel.yama.ptrace_scope=0
          sudo apt-get update
          sudo apt-get install -y strace linux-tools-common "linux-tools-$(uname -r)"
        fi
    - name: Check and compare
      id: run
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        SWIMBENCH_CHECK: ${{ inputs.check }}
        SWIMBENCH_COMPARE: ${{ inputs.compare }}
      run: |
        "$GITHUB_ACTION_PATH/node_modules/.bin/node" "$GITHUB_ACTION_PATH/packaging/action-run.ts"
    - name: Comment on the pull request
      if: ${{ !cancelled() && inputs.comment == 'true' && steps.run.outputs.report != '' }}
      shell: bash
      env:
        SWIMBENCH_REPORT: ${{ steps.run.outputs.report }}
        SWIMBENCH_TOKEN: ${{ inputs.token }}
        SWIMBENCH_JOB_INDEX: ${{ strategy.job-index }}
      run: |
        "$GITHUB_ACTION_PATH/node_modules/.bin/node" "$GITHUB_ACTION_PATH/packaging/action-comment.ts"
