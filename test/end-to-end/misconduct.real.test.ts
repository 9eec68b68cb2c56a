/** One run of each tool and executor with real members, in which a thread panics. `misconduct.test.ts` has all other kinds of misconduct. */
import assert from 'node:assert/strict'
import { copyFileSync, writeFileSync } from 'node:fs'
import { after, describe, test } from 'node:test'
import { thisMachine } from '../../harness/machine/doctor/examine.ts'
import { callgrindAvailability } from '../../harness/machine/tools/valgrind.ts'
import { C_COMPILER_MISSING } from '../support/c-compiler.ts'
import { cli } from '../support/cli.ts'
import { gitSandbox } from '../support/git-sandbox.ts'
import { RUST_THREAD_PANIC } from '../support/misconduct/kinds.ts'
import { outcomeOf } from '../support/misconduct/mode.ts'
import { MODES } from '../support/misconduct/modes.ts'
import { REAL_RUNS } from '../support/misconduct/real-runs.ts'
import { networkMissing } from '../support/network-missing.ts'
import { perfMissing } from '../support/perf-missing.ts'
import { toolMissing } from '../support/tool-missing.ts'

const PANIC = JSON.stringify(RUST_THREAD_PANIC)
const FILES = {
  'swimbench.adapter.ts': `export default {
    name: 'heartbeats',
    build: 'cc -O1 -g -o member *.c',
    command: ({ address, seeds }) => ['./member', address, ...seeds],
    defaults: { probeIntervalMs: 100 },
    guarantees: () => ({ detectionMs: 4000, repairMs: 4000, toleratedOutageMs: 500, retentionMs: 1000,
      notGuaranteed: { crash: 'It never declares a peer dead.' } }),
  }`,
  'schedule.json': JSON.stringify({
    schemaVersion: 1,
    seed: 1,
    members: 2,
    features: {},
    steps: [],
  }),
  '.gitignore': 'member\n',
}
const PANICKING_C = `#include <stdio.h>
__attribute__((constructor)) static void panic(void) { fputs(${PANIC}, stderr); }`
const PANICKING_AGENT = `if (require('node:worker_threads').isMainThread && process.argv.includes('--bind'))
  require('node:fs').writeSync(2, ${PANIC})`

const sandbox = await gitSandbox()
after(() => sandbox[Symbol.asyncDispose]())
sandbox.sh('repo project')
for (const [name, text] of Object.entries(FILES)) writeFileSync(sandbox.at('project', name), text)
copyFileSync(
  new URL('../fixtures/c/heartbeat-member.c', import.meta.url),
  sandbox.at('project', 'member.c'),
)
sandbox.sh('version base; git tag base', 'project')
writeFileSync(sandbox.at('project', 'panic.c'), PANICKING_C)
sandbox.sh('version tip; git tag tip', 'project')
writeFileSync(sandbox.at('panic.cjs'), PANICKING_AGENT)

const valgrind = await callgrindAvailability(thisMachine())
const MISSING = {
  valgrind: !valgrind.ok && process.env['CI'] === undefined && valgrind.reason,
  strace: await toolMissing('strace'),
  perf: await perfMissing(),
}
const skip = C_COMPILER_MISSING || (await networkMissing())

describe('real members that misbehave', { concurrency: 2, skip }, () => {
  for (const [index, [name, run]] of Object.entries(REAL_RUNS).entries()) {
    if (!('command' in run)) continue
    test(name, { skip: run.needs && MISSING[run.needs] }, async () => {
      // Each command builds the working tree, so each needs its own.
      sandbox.sh(`git clone -q project clone-${index}`)
      const args = run.command.replace('OUT', sandbox.at(`out-${index}`)).split(' ')
      const result = await cli(args, {
        cwd: sandbox.at(`clone-${index}`),
        environment: {
          XDG_CACHE_HOME: sandbox.at('cache'),
          NODE_OPTIONS: `--require ${JSON.stringify(sandbox.at('panic.cjs'))}`,
          // Beside other tests, runs would be repeated for lack of CPU.
          SWIMBENCH_CPU_CHECK: 'off',
        },
      })
      const output = result.stdout + result.stderr
      assert.equal(outcomeOf(result, MODES[name] ?? {}), run.outcome, output)
      assert.match(output, /index\s+out\s+of\s+bounds/)
    })
  }
})
