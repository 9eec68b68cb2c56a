import assert from 'node:assert/strict'
import { getPriority, setPriority } from 'node:os'
import { describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { startCommand } from '../../../../harness/machine/command.ts'
import {
  descendantsOf,
  readCommandLine,
  readScheduling,
} from '../../../../harness/machine/process-info.ts'
import { Shield } from '../../../../harness/machine/realtime/shield.ts'
import { FFI_MISSING } from '../../../support/bare-echo.ts'
import { REALTIME_MISSING } from '../../../support/realtime.ts'

const [ORDINARY, ROUND_ROBIN] = [0, 2]
const startSleeper = () => startCommand('sleep', ['600'])
const policyOf = ({ pid }: { pid: number }) => readScheduling(pid, pid)?.policy

function keepers(): number[] {
  return descendantsOf(process.pid)
    .map(({ pid }) => pid)
    .filter((pid) => readCommandLine(pid).some((word) => word.includes('realtime/keeper')))
}

describe('a shield', { skip: REALTIME_MISSING || FFI_MISSING }, () => {
  test('shares one keeper, and lowers only its own processes when it is closed', async () => {
    await using one = await startSleeper()
    await using other = await startSleeper()
    const before = readScheduling(one.pid, one.pid)
    await using first = await Shield.open()
    await using second = await Shield.open()
    await first.raise(() => [one.pid])
    await second.raise(() => [other.pid])
    assert.deepEqual([one, other].map(policyOf), [ROUND_ROBIN, ROUND_ROBIN])
    assert.equal(keepers().length, 1)
    await first[Symbol.asyncDispose]()
    assert.deepEqual([readScheduling(one.pid, one.pid), policyOf(other)], [before, ROUND_ROBIN])
    await second[Symbol.asyncDispose]()
    assert.deepEqual([policyOf(other), second.loss, keepers()], [ORDINARY, undefined, []])
  })

  test('leaves a background thread alone', { skip: getPriority() === 19 }, async () => {
    await using background = await startSleeper()
    setPriority(background.pid, 19)
    await using shield = await Shield.open()
    await shield.raise(() => [background.pid])
    assert.deepEqual([policyOf(background), shield.loss], [ORDINARY, undefined])
  })

  test('is lowered if its keeper is killed', async () => {
    await using member = await startSleeper()
    await using shield = await Shield.open()
    await shield.raise(() => [member.pid])
    process.kill(keepers()[0], 'SIGKILL')
    while (shield.isRaised) await sleep(10)
    assert.deepEqual([policyOf(member), shield.loss], [ORDINARY, 'keeper-ended'])
  })
})
