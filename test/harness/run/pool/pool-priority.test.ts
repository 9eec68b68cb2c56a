import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { test } from 'node:test'

const source = (path: string) =>
  JSON.stringify(new URL(`../../../../harness/${path}`, import.meta.url))
const SCRIPT = `
  import { execFileSync } from 'node:child_process'
  import { readScheduling } from ${source('machine/process-info.ts')}
  import { raisePriority } from ${source('run/pool/pool-priority.ts')}
  const policy = () => readScheduling(process.pid, process.pid).policy
  const raised = raisePriority()
  const during = policy()
  const child = Number(String(execFileSync('cat', ['/proc/self/stat'])).split(' ')[40])
  raised?.[Symbol.dispose]()
  console.log(JSON.stringify({ isRaised: raised !== undefined, during, child, after: policy() }))
`

test('a pool has real-time priority where it may, which its members do not inherit and which ends with it', {
  skip: process.platform !== 'linux' && 'scheduling policies are read from /proc',
}, () => {
  const output = execFileSync(process.execPath, ['--input-type=module', '--eval', SCRIPT])
  const { isRaised, ...policies } = JSON.parse(String(output))
  assert.deepEqual(policies, { during: isRaised ? 1 : 0, child: 0, after: 0 })
})
