import assert from 'node:assert/strict'
import { availableParallelism, getPriority } from 'node:os'
import { test } from 'node:test'
import { runCommand } from '../../harness/machine/command.ts'
import { FFI_MISSING } from '../support/bare-echo.ts'
import { REALTIME_MISSING } from '../support/realtime.ts'

const source = (path: string) => JSON.stringify(import.meta.resolve(`../../harness/${path}`))
const SPINNING_HARNESS = `
  import { readScheduling } from ${source('machine/process-info.ts')}
  import { Shield } from ${source('machine/realtime/shield.ts')}
  import { raisePriority } from ${source('run/pool/pool-priority.ts')}
  const policy = () => readScheduling(process.pid, process.pid).policy
  await using shield = await Shield.open()
  raisePriority()
  const before = policy()
  while (policy() === before && performance.now() < 40_000);
  await shield.catchUp()
  console.log(JSON.stringify({ before, after: policy(), loss: shield.loss }))
`
const skip = REALTIME_MISSING || FFI_MISSING || availableParallelism() < 2 || getPriority() !== 0

test('a harness that spins loses its real-time priority, and the members keep theirs', {
  skip,
}, async () => {
  const args = ['--input-type=module', '--eval', SPINNING_HARNESS]
  const { stdout } = await runCommand(process.execPath, args)
  assert.deepEqual(JSON.parse(stdout), { before: 1, after: 0 })
})
