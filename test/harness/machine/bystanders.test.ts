/** Uses real processes: a parent that is or is not named npx, and whose threads are busy while it waits. */
import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { release } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import {
  confineToOneCore,
  deprioritizeBystanders,
  wakePromptly,
} from '../../../harness/machine/bystanders.ts'
import { findProgram, runCommand, startCommand } from '../../../harness/machine/command.ts'
import { readText } from '../../../harness/machine/process-info.ts'
import { FAST_PATH_MISSING } from '../../support/linux-thread.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'
import { policiesOf } from '../../support/thread-policies.ts'

const CHILD = fileURLToPath(new URL('../../support/started-by-npx.ts', import.meta.url))
/** Starts CHILD through a shell, as npm does, and finally prints the policies of its own threads. */
const PARENT = `
const { spawn } = require('node:child_process')
const { readdirSync, readFileSync } = require('node:fs')
const { Worker } = require('node:worker_threads')
for (let n = 0; n < 2; n++) new Worker('for (;;);', { eval: true })
const [, , ...args] = process.argv
const child = spawn('sh', ['-c', '"$0" "$@"; exit $?', process.execPath, ...args], { stdio: 'inherit' })
child.on('exit', (code) => {
  const policies = readdirSync('/proc/self/task').map((tid) => {
    const stat = readFileSync('/proc/self/task/' + tid + '/stat', 'utf8')
    return Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[38])
  })
  console.log(JSON.stringify([...new Set(policies)]))
  process.exit(code)
})`
/** Drops privileges, so that even root cannot raise a lowered priority, like an ordinary user. */
const UNPRIVILEGED =
  process.getuid?.() === 0 && findProgram('setpriv') !== undefined
    ? ['setpriv', '--bounding-set=-sys_nice', '--inh-caps=-sys_nice', '--']
    : []

describe('deprioritizing idle processes during a measurement', { skip: FAST_PATH_MISSING }, () => {
  let folder: Awaited<ReturnType<typeof temporaryFolder>>
  before(async () => {
    folder = await temporaryFolder()
  })
  after(() => folder[Symbol.asyncDispose]())

  async function startedBy(name: string, ...args: string[]): Promise<unknown[]> {
    const script = join(folder.path, name)
    await writeFile(script, PARENT)
    const [program = '', ...rest] = [...UNPRIVILEGED, process.execPath, script, CHILD, ...args]
    const { stdout, stderr, exit } = await runCommand(program, rest)
    assert.equal(exit.code, 0, stderr)
    return stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
  }

  test('lowers all threads of npx until it is disposed of', async () => {
    const [told, atTheEnd] = await startedBy('npx-cli.js')
    assert.deepEqual(told, { before: [0], meanwhile: [3], after: [0] })
    assert.deepEqual(atTheEnd, [0])
  })

  test('restores npx even if the process exits without disposing of it', async () => {
    assert.deepEqual(await startedBy('npx-cli.js', 'exit'), [[0]])
  })

  test('leaves any other parent alone', async () => {
    const [told] = await startedBy('server.js')
    assert.deepEqual(told, { before: [0], meanwhile: [0], after: [0] })
  })

  test('lowers the harness itself, but not the children that it starts meanwhile', async () => {
    assert.deepEqual(policiesOf(process.pid), [0])
    const bystanders = deprioritizeBystanders()
    assert.deepEqual(policiesOf(process.pid), [3])
    const { stdout } = await runCommand('cat', ['/proc/self/stat'])
    assert.equal(stdout.split(' ')[40], '0')
    assert.deepEqual(policiesOf(process.pid), [3])
    bystanders[Symbol.dispose]()
    assert.deepEqual(policiesOf(process.pid), [0])
  })
})

const sliceNsOf = (pid) =>
  Number(/^se\.slice\s*:\s*(\d+)/m.exec(readText(`/proc/${pid}/sched`))?.[1])
const [major, minor] = release().split('.').map(Number)
const hasOwnSlices = major * 100 + minor >= 612 && sliceNsOf('self') > 0

test("a profiler's thread in another process gets the shortest time slice", {
  skip: FAST_PATH_MISSING || (!hasOwnSlices && 'the kernel has or shows no time slice per thread'),
}, async () => {
  const sampler = await startCommand('cat', [], { stdin: 'pipe', bound: true })
  const [oursNs, prompt] = [sliceNsOf('self'), wakePromptly(sampler.pid)]
  const slicesNs = [sliceNsOf(sampler.pid), sliceNsOf('self')]
  prompt[Symbol.dispose]()
  slicesNs.push(sliceNsOf(sampler.pid))
  await sampler.endWithin(0)
  assert.deepEqual(slicesNs, [100_000, oursNs, oursNs])
})

test('a process is confined to one core, also beside one that has ended', {
  skip: findProgram('taskset') === undefined && 'taskset is not installed',
}, async () => {
  const start = () => startCommand('cat', [], { stdin: 'pipe', bound: true })
  const [ended, member] = [await start(), await start()]
  await ended.endWithin(0)
  await confineToOneCore([ended.pid, member.pid])
  const status = readText(`/proc/${member.pid}/status`)
  await member.endWithin(0)
  assert.match(status, /^Cpus_allowed_list:\s*\d+$/m)
})
