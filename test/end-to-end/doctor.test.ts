import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { examineImplementation } from '../../harness/doctor/examine-program.ts'
import { findProgram } from '../../harness/machine/command.ts'
import { NEVER } from '../../harness/machine/wait.ts'
import { networkMissing } from '../support/network-missing.ts'

const skip = (await networkMissing()) || (findProgram('python3') === undefined && 'needs python3')
const AGENT = fileURLToPath(new URL('../../agent/main.ts', import.meta.url))
const PLAIN = fileURLToPath(new URL('../fixtures/adapters/plain-member.py', import.meta.url))

describe('doctor, for a program that logs a banner and is slow to start', {
  concurrency: true,
  skip,
}, () => {
  const examine = async (program: string) => {
    const notes: string[] = []
    const command = `sh -c 'echo loading >&2; sleep 1.5; exec ${program}'`
    const findings = await examineImplementation(command, NEVER, (text) => notes.push(text))
    return { ready: findings.find(({ name }) => name === 'ready'), notes }
  }

  test('accepts its events', async () => {
    const { ready, notes } = await examine(
      `${process.execPath} ${AGENT} --bind {address} --join {seeds}`,
    )
    // On a busy machine the start takes long enough for a note on the wait.
    const others = notes.filter((note) => !note.includes('has printed no event yet'))
    assert.deepEqual([ready?.status, others], ['ok', []])
  })

  test('drafts patterns from its plain logs, without waiting for an event', async () => {
    const { ready, notes } = await examine(`${PLAIN} {address} {peers}`)
    assert.equal(ready?.status, 'missing')
    assert.match(ready?.advice ?? '', /^ +alive: .*\n +dead: /m)
    assert.deepEqual(
      notes.filter((note) => note.includes('no event')),
      [],
    )
  })
})
