name: swimbench
description: Checks a membership implementation for correctness, and compares its performance with the base branch.
inputs:
  check:
    description: >-
      Arguments of `swimbench check`. If they begin with a flag, the subject is `.`. `{base}` is the commit before the pull
      request or push. An empty string skips it.
    default: . --against {base} --case all --case random --budget 3m
  compare:
    description: >-
      Arguments of `swimbench compare`. If they begin with a flag, the sides are `{base} HEAD`. A regression fails the job,
      and so do sides that could not be measured. An empty string skips it.
    default: "{base} HEAD --all"
  working-directory:
    description: The folder in which the commands run.
    default: .
  comment:
    description: Whether to comment on the pull request, `true` or `false`.
    default: "true"
  token:
    description: The token for the comment, and for fetching the commits, files and submodules that the checkout lacks.
    default: ${{ github.token }}
outputs:
  results:
    description: The folder with the reports and records.
    value: ${{ steps.run.outputs.results }}
runs:
  using: composite
  steps:
    - name: Withdraw the verdict of an earlier push
      if: inputs.comment == 'true'
      shell: bash
      env:
        SWIMBENCH_TOKEN: ${{ inputs.token }}
        SWIMBENCH_JOB_INDEX: ${{ strategy.job-index }}
      run: |
        PATH="$GITHUB_ACTION_PATH/node_modules/.bin:$PATH" node "$GITHUB_ACTION_PATH/packaging/action-comment.js" start
    # This includes a Node of its own, so the job's PATH stays as it is.
    - name: Install swimbench
      shell: bash
      run: |
        cd "$GITHUB_ACTION_PATH"
        npm ci --include=dev --no-audit --no-fund
        npm run build
    - name: Allow user namespaces, perf, strace and Valgrind
      if: runner.environment == 'github-hosted' && runner.os == 'Linux'
      shell: bash
      env:
        COMPARE: ${{ inputs.compare }}
      run: |
        sudo sysctl -e -w kernel.apparmor_restrict_unprivileged_userns=0
        if [ -n "$COMPARE" ]; then
          # These only explain a change, and the runner's kernel is sometimes newer than its perf package.
          optional() { sudo "$@" || echo "::warning::$* failed, so a comparison may not name the cause of a change."; }
          optional sysctl -e -w kernel.perf_event_paranoid=1 kernel.kptr_restrict=0 kernel.yama.ptrace_scope=0
          optional apt-get update
          optional apt-get install -y strace
          sudo apt-get install -y valgrind || echo "::warning::Valgrind could not be installed, so cost is compared by CPU time."
          optional apt-get install -y linux-tools-common "linux-tools-$(uname -r)"
        fi
    - name: Fetch the base
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        SWIMBENCH_CHECK: ${{ inputs.check }}
        SWIMBENCH_COMPARE: ${{ inputs.compare }}
        SWIMBENCH_TOKEN: ${{ inputs.token }}
      run: |
        "$GITHUB_ACTION_PATH/node_modules/.bin/node" "$GITHUB_ACTION_PATH/packaging/action-commits.ts"
    - name: Check and compare
      id: run
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        SWIMBENCH_CHECK: ${{ inputs.check }}
        SWIMBENCH_COMPARE: ${{ inputs.compare }}
      run: |
        exec "$GITHUB_ACTION_PATH/node_modules/.bin/node" "$GITHUB_ACTION_PATH/packaging/action-run.ts"
    - name: Comment on the pull request
      if: ${{ always() && inputs.comment == 'true' }}
      shell: bash
      env:
        SWIMBENCH_REPORT: ${{ steps.run.outputs.report }}
        SWIMBENCH_TOKEN: ${{ inputs.token }}
        SWIMBENCH_JOB_INDEX: ${{ strategy.job-index }}
      run: |
        PATH="$GITHUB_ACTION_PATH/node_modules/.bin:$PATH" node "$GITHUB_ACTION_PATH/packaging/action-comment.js"
