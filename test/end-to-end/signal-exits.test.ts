/** `run` traces its members after the timed window. The only signal that their own code may see is the one that stops them. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { constants } from 'node:os'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { run } from '../../harness/library/api.ts'
import { findProgram } from '../../harness/machine/command.ts'
import { emptyCharts, untunedHeap, useMocks } from '../support/mocks.ts'
import { networkMissing } from '../support/network-missing.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

useMocks(emptyCharts, untunedHeap)

const exits = (name: string) => join(import.meta.dirname, '../fixtures/signal-exits', name)
const member = (name: string) => join(import.meta.dirname, '../fixtures/late-acks', name)

/** By the tool that it needs: a member's command, and the arguments with which that tool builds it. */
const MEMBERS = {
  cc: [
    (folder) => `${folder}/member`,
    ['-pthread', '-o', 'member', exits('exits.c'), member('member.c')],
  ],
  node: [() => `${process.execPath} --import ${exits('exits.mjs')} ${member('member.mjs')}`],
  python3: [() => `python3 ${exits('exits.py')} ${member('member.py')}`],
  javac: [
    (folder) => `java -cp ${folder} Exits`,
    ['-d', '.', exits('Exits.java'), member('Member.java')],
  ],
}

describe('a member that exits on every signal', {
  skip: await networkMissing(),
  concurrency: true,
}, () => {
  for (const [tool, [command, build]] of Object.entries(MEMBERS)) {
    test(`passes, and ends only when it is stopped (${tool})`, {
      skip: findProgram(tool) === undefined && `needs ${tool}`,
    }, async () => {
      await using folder = await temporaryFolder()
      const out = folder.path
      if (build) execFileSync(tool, build, { cwd: out, stdio: 'ignore' })
      const implementation = `LATE_EVERY=1 DELAY_US=2000 ${command(out)} {address} {seed} sleep`
      const short = { nodes: 2, duration: '2s', warmup: '0s', bareRtt: false, out }
      const record = await run({ implementation, ...short })
      assert.equal(record.exits, undefined)
      const stopped = 100 + constants.signals.SIGTERM
      const codes = record.perAgent.map(({ exit }) => exit.code)
      assert.deepEqual(codes, [stopped, stopped])
    })
  }
})
