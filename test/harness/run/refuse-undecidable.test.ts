import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { test } from 'node:test'
import { UserError } from '../../../harness/machine/errors.ts'
import { refuseUndecidable } from '../../../harness/run/refuse-undecidable.ts'
import { plannedScenario } from '../../../harness/run/scenarios/planned-scenario.ts'
import { plannedRun } from '../../support/planned-run.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

async function check(...argv: string[]): Promise<void> {
  const options = await plannedRun(...argv)
  refuseUndecidable(options, await plannedScenario(options))
}

async function advice(...argv: string[]): Promise<string> {
  try {
    await check(...argv)
  } catch (error) {
    assert.ok(error instanceof UserError)
    assert.equal(error.exitCode, 2)
    return error.suggestion ?? ''
  }
  return assert.fail(`${argv.join(' ')} was let through`)
}

test('a run that cannot decide its thresholds is refused, and one that follows the advice is accepted', async () => {
  for (const asked of [
    ['--threshold', 'rtt.p99<1ms'],
    ['--threshold', 'lag.p99.9<1ms', '--nodes', '3'],
    ['--threshold', 'rtt.p99<1ms', '--preset', 'wan'],
    ['--threshold', 'rtt.p99<1ms', '--scenario', 'crash'],
    ['--threshold', 'rtt.p99<1ms', '--scenario', 'crash', '--nodes', '5', '--crashes', '3'],
    ['--threshold', 'detection.all<10s'],
    ['--threshold', 'detection.first<10s', '--nodes', '8'],
  ]) {
    const argv = [...asked, '--duration', '30s']
    const [, flag = '', value = ''] =
      /(--[a-z]+) ([a-z0-9]+)/.exec(await advice(...argv)) ?? assert.fail(argv.join(' '))
    const others = argv.filter((word, at) => word !== flag && argv[at - 1] !== flag)
    await check(...others, flag, value)
  }
})

test('thresholds that a run of 30 s can decide are accepted', async () => {
  await check('--threshold', 'rtt.p95<5ms', '--threshold', 'falsePositives.deaths==0')
  await check('--threshold', 'rtt.p99<5ms', '--probe-interval', '100ms')
  await check('--threshold', 'detection.all<10s', '--scenario', 'crash', '--crashes', '1')
})

test('without a duration, a run lasts long enough for its thresholds', async () => {
  const seconds = async (...argv: string[]) => {
    await check(...argv)
    return (await plannedRun(...argv)).durationMs / 1000
  }
  const p99 = ['--threshold', 'rtt.p99<1ms']
  // 368 samples and a tenth more, from four probes a second.
  assert.equal(await seconds(...p99), 102)
  assert.equal(await seconds(...p99, '--scenario', 'crash'), 203)
  assert.equal(await seconds(...p99, '--loss', '50%'), 405)
  assert.equal(await seconds(...p99, '--probe-interval', '100ms'), 30)
  assert.equal(await seconds(...p99, 'sh {address} {seeds}'), 102)
  assert.equal(await seconds('--threshold', 'falsePositives.deaths==0'), 30)
})

test('a duration in the config file is kept, even if it equals the default', async () => {
  await using folder = await temporaryFolder()
  const config = `${folder.path}/config.json`
  await writeFile(config, '{"options": {"duration": "30s"}, "thresholds": ["rtt.p99<1ms"]}')
  await assert.rejects(check('--config', config), /needs 368 samples/)
})

test('a program with an unknown probe rate is not refused for too few samples', async () => {
  await check('sh {address} {seeds}', '--threshold', 'rtt.p99<1ms', '--duration', '5s')
})
