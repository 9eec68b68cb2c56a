/** `flamegraph --memory` finds a planted leak of known size, and `flamegraph diff` compares two captures. */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { findProgram, runCommand } from '../../harness/machine/command.ts'
import { thisMachine } from '../../harness/machine/doctor/examine.ts'
import { callgrindAvailability } from '../../harness/machine/tools/valgrind.ts'
import { cli } from '../support/cli.ts'
import { networkMissing } from '../support/network-missing.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

/** Both members keep 8,000 objects of 1,000 bytes, allocate others all the time, and run until their input ends. */
const LEAK_BYTES = 8_000_000
const NODE_MEMBER = `const kept = []
function plantedLeak() { while (kept.length < 8000) kept.push(new Array(119).fill(0)) }
function plantedGarbage() { for (let i = 0; i < 500; i++) globalThis.last = new Array(119).fill(0) }
plantedLeak()
setInterval(plantedGarbage, 20)
console.log('{"event":"ready"}')
process.stdin.once('data', () => process.exit()).on('end', () => process.exit())`
const C_MEMBER = `#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
void *last;
void plantedLeak(void) { for (int i = 0; i < 8000; i++) last = malloc(1000); }
void plantedGarbage(void) { free(malloc(1000)); }
int main(void) {
  plantedLeak();
  puts("{\\"event\\":\\"ready\\"}");
  fflush(stdout);
  for (struct pollfd input = {0, POLLIN}; poll(&input, 1, 20) < 1;) plantedGarbage();
}`

const hasTools = (await callgrindAvailability(thisMachine())).ok && findProgram('gcc') !== undefined

async function assertLeakIsFound(program: string, cwd: string): Promise<void> {
  const flags = ['--memory', '--nodes', '1', '--duration', '1s', '--json']
  const { code, stdout, stderr } = await cli(
    ['flamegraph', `${program} {address} {seeds}`, ...flags],
    { cwd },
  )
  assert.equal(code, 0, stderr)
  const [heap, allocations] = JSON.parse(stdout).profile.views
  assert.deepEqual(
    [heap, allocations].map(({ kind, functions }) => [kind, functions[0].name]),
    [
      ['heap', 'plantedLeak'],
      ['allocations', 'plantedGarbage'],
    ],
  )
  const bytes = heap.functions[0].self * heap.busy
  assert.ok(Math.abs(bytes / LEAK_BYTES - 1) < 0.2, `${bytes} bytes`)
}

describe('a planted leak is the widest frame', { skip: await networkMissing() }, () => {
  test('in Node.js', async () => {
    await using folder = await temporaryFolder()
    writeFileSync(join(folder.path, 'member.cjs'), NODE_MEMBER)
    // After a long start, V8 would inline the planted function, and give its allocations to the caller.
    const node = `${process.execPath} --no-turbo-inlining --no-maglev-inlining`
    await assertLeakIsFound(`${node} member.cjs`, folder.path)
  })

  test('in C, and a comparison reads its bytes back', {
    skip: !hasTools && 'needs Valgrind and gcc',
  }, async () => {
    await using folder = await temporaryFolder()
    const cwd = folder.path
    writeFileSync(join(cwd, 'member.c'), C_MEMBER)
    const built = await runCommand('gcc', ['-o', 'member', 'member.c'], { cwd, timeoutMs: 180_000 })
    assert.equal(built.exit.code, 0, built.stderr)
    await assertLeakIsFound('./member', cwd)
    const { stdout, stderr } = await cli(
      ['flamegraph', 'diff', 'latest', 'latest', '--per-second', '--json'],
      { cwd },
    )
    const [heap, allocations] = JSON.parse(stdout || '{}').diffs ?? assert.fail(stderr)
    assert.deepEqual([heap.after.unit, allocations.measure], ['bytes', 'second'])
    assert.ok(heap.after.busy >= LEAK_BYTES && heap.after.busy < 1.01 * LEAK_BYTES)
  })
})
