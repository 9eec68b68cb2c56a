/**
 * For each built-in adapter: forms a cluster, crashes a member under load if it can publish, and checks the record. Then it runs
 * the four main commands. An adapter whose packages are unavailable is skipped, but skipping all of them is a failure.
 */
import assert from 'node:assert/strict'
import { after, describe, test } from 'node:test'
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { SECOND_PROFILES } from '../../harness/cost/second-profile.ts'
import type { Setting } from '../../harness/subjects/implementation.ts'
import { findImplementation, KNOWN } from '../../harness/subjects/registry.ts'
import { chooseSettings, SETTING_FLAGS } from '../../harness/subjects/settings.ts'
import { cli } from '../support/cli.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { MAIN_COMMANDS, PATIENT_JOIN } from './main-job.ts'
import { runSecondProfile } from './second-profile.ts'
import { argumentOf, builtOrSkipped, whyUnavailable } from './subjects.ts'

const NODES = 4

/**
 * With default timers, the other subjects survive a stall of 5 s. In foca, one missed probe cycle can be fatal even if
 * the member refutes it, so its cycle is that long.
 */
const PATIENT_TIMERS: Readonly<Record<string, Partial<ProtocolConfig>>> = {
  foca: { probeIntervalMs: 5000, probeTimeoutMs: 2000, suspicionMs: 5000 },
}

let tried = 0
after(() => assert.ok(tried > 0, 'no adapter could be built'))

// Small clusters mostly wait.
describe('the adapter', { concurrency: 3 }, () => {
  for (const implementation of KNOWN.toReversed()) {
    const { name } = implementation
    test(name, { concurrency: false }, async (t) => {
      const reason = await whyUnavailable(implementation)
      if (reason) return t.skip(reason)
      const opening = findImplementation(argumentOf(name)).open('lan', console.log)
      const program = await builtOrSkipped(t, opening)
      if (program === undefined) return
      tried += 1
      await t.test('a crash', () => crashOneMember(name, program.version))
      for (const [command, tryOn] of Object.entries(MAIN_COMMANDS))
        await t.test(command, () => tryOn(name))
      if (name in SECOND_PROFILES)
        await t.test('second profile', () => runSecondProfile(argumentOf(name)))
    })
  }
})

async function crashOneMember(name: string, version: string | undefined): Promise<void> {
  await using out = await temporaryFolder()
  const argument = argumentOf(name)
  const { code, stdout, stderr } = await cli([
    ...['run', argument, '--nodes', `${NODES}`, '--scenario', 'crash', '--crashes', '1'],
    ...['--warmup', '5s', '--seed', '1', '--no-bare-rtt', '--out', out.path, '--json'],
    ...PATIENT_JOIN,
    ...Object.entries(PATIENT_TIMERS[name] ?? {}).map(
      ([setting, ms]) => `--${SETTING_FLAGS[setting as Setting]}=${ms}ms`,
    ),
    ...(findImplementation(argument).updates ? ['--updates', '5'] : []),
  ])
  assert.equal(code, 0, `exit code ${code}\n${stderr}${stdout.slice(0, 2000)}`)
  assertDetected(name, version, JSON.parse(stdout))
}

/** Times have only a lower bound, which a busy machine cannot violate. */
function assertDetected(name: string, version: string | undefined, record: RunRecord): void {
  assert.deepEqual(
    {
      name: record.implementation.name,
      version: record.implementation.version,
      outcome: record.outcome,
      formed: record.convergenceS !== null,
      detectedBy: record.detection.map(({ detectedBy }) => detectedBy),
      falseDeaths: record.falsePositives.deaths,
    },
    { name, version, outcome: 'complete', formed: true, detectedBy: [NODES - 1], falseDeaths: 0 },
  )
  const implementation = findImplementation(argumentOf(name))
  if (implementation.updates !== undefined) {
    const { delivery, published = 0, missed, unknown, repeated, damaged } = record.updates ?? {}
    assert.deepEqual(
      [delivery, unknown, repeated, damaged],
      [implementation.updates.delivery, 0, 0, 0],
    )
    // Gossip misses a member now and then, and more often while one is down.
    assert.ok(published > 10 && (missed ?? 1) < 0.2, `${published} updates, ${missed} missed`)
  }
  const predicted = implementation.predictDetection?.(
    chooseSettings(implementation, { changed: PATIENT_TIMERS[name] }).protocol,
    NODES,
  )
  const detectionS = record.detection[0]?.firstDeadS ?? 0
  const earliestS = (predicted?.minMs ?? 0) / 1000 / 2
  assert.ok(
    detectionS > earliestS,
    `declared dead after ${detectionS} s; expected over ${earliestS} s`,
  )
}
