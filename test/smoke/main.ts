/**
 * For each built-in adapter: forms a cluster, crashes a member under load if it can publish, and checks the record; then runs the four main commands
 * and prints a table of their results. An adapter whose packages are unavailable is skipped. Any other problem is a
 * failure, and so is running nothing. With --missing, it only prints the names of the adapters whose programs are not
 * installed. With --build, it only builds them.
 */
import assert from 'node:assert/strict'
import { parseArgs } from 'node:util'
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { inParallel } from '../../harness/cluster/processes/in-parallel.ts'
import { SECOND_PROFILES } from '../../harness/cost/second-profile.ts'
import { thisMachine } from '../../harness/machine/doctor/examine.ts'
import { messageOf } from '../../harness/machine/errors.ts'
import { BuildError } from '../../harness/subjects/building/build-failure.ts'
import type { Library } from '../../harness/subjects/building/library.ts'
import type { KnownImplementation, Setting } from '../../harness/subjects/implementation.ts'
import { library as memberlist } from '../../harness/subjects/memberlist/library.ts'
import { findImplementation, KNOWN } from '../../harness/subjects/registry.ts'
import { library as serf } from '../../harness/subjects/serf/library.ts'
import { chooseSettings, SETTING_FLAGS } from '../../harness/subjects/settings.ts'
import { cli } from '../support/cli.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { COLUMNS, MAIN_COMMANDS, PATIENT_JOIN } from './main-job.ts'
import { runSecondProfile } from './second-profile.ts'

const NODES = 4
/** One build downloads while the other compiles. */
const BUILDS_AT_ONCE = 2
/** Clusters of four mostly wait. */
const CLUSTERS_AT_ONCE = 5
/** These commands also wait, and unlike the crashes they assert nothing that a busy machine could change. */
const COMMANDS_AT_ONCE = 7
/** A profile can take dozens of members. */
const PROFILES_AT_ONCE = 3
/** A bare name would select an installed copy of these, which `npm run test:full` covers. */
const PINNED: readonly Library[] = [memberlist, serf]

/**
 * With default timers, the other subjects survive a stall of 5 s. In foca, one missed probe cycle can be fatal even if
 * the member refutes it, so its cycle is that long.
 */
const PATIENT_TIMERS: Readonly<Record<string, Partial<ProtocolConfig>>> = {
  foca: { probeIntervalMs: 5000, probeTimeoutMs: 2000, suspicionMs: 5000 },
}

type Target = {
  readonly name: string
  readonly argument: string
  readonly version: string | undefined
}

/** A name for the output, and a function that returns a summary or throws. */
type Attempt = readonly [string, () => Promise<string>]

const { values, positionals } = parseArgs({
  options: { missing: { type: 'boolean' }, build: { type: 'boolean' } },
  allowPositionals: true,
})
const chosen = KNOWN.filter(({ name }) => positionals.length === 0 || positionals.includes(name))
const counts = { passed: 0, failed: 0, skipped: 0 }

if (values.missing) {
  const reasons = await Promise.all(chosen.map(whyUnavailable))
  console.log(chosen.flatMap(({ name }, index) => (reasons[index] ? name : [])).join(' '))
} else if (values.build) {
  await inParallel(chosen, BUILDS_AT_ONCE, async (one) => void (await prepare(one)))
} else {
  for (const name of positionals) {
    if (!chosen.some((one) => one.name === name)) report('failed', name, 'no such adapter')
  }
  // All builds come first, so that no compiler competes with a cluster.
  const prepared = new Map<KnownImplementation, Target | undefined>()
  await inParallel(
    chosen,
    BUILDS_AT_ONCE,
    async (one) => void prepared.set(one, await prepare(one)),
  )
  const targets = chosen.flatMap((one) => prepared.get(one) ?? [])
  await tryEach(
    targets
      .toReversed()
      .map((target) => [target.name, async () => verify(target, await crashOneMember(target))]),
    CLUSTERS_AT_ONCE,
  )
  const own = { name: 'swimbench', argument: 'swimbench', version: undefined }
  const table = await tryMainCommands(positionals.length === 0 ? [own, ...targets] : targets)
  for (const row of [COLUMNS, COLUMNS.map(() => '---'), ...table])
    console.log(`| ${row.join(' | ')} |`)
  console.log(`smoke: ${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`)
  if (counts.failed > 0 || counts.passed === 0) process.exitCode = 1
}

function report(result: keyof typeof counts, name: string, detail: string): undefined {
  counts[result] += 1
  console.log(`${result.padEnd(7)} ${name}: ${detail}`)
}

async function whyUnavailable({ examine }: KnownImplementation): Promise<string | undefined> {
  const found = await examine?.(thisMachine())
  return found && found.status !== 'ok' ? `${found.detail} (${found.advice})` : undefined
}

async function prepare(implementation: KnownImplementation): Promise<Target | undefined> {
  const { name } = implementation
  const reason = await whyUnavailable(implementation)
  if (reason !== undefined) return report('skipped', name, reason)
  const pinned = PINNED.find((library) => library.name === name)?.pinned
  const argument = pinned === undefined ? name : `${name}@${pinned}`
  try {
    const { version } = await findImplementation(argument).open('lan', console.log)
    return { name, argument, version }
  } catch (error) {
    if (!(error instanceof BuildError)) throw error
    const isBroken = error.kind === 'incompatible-api' || error.kind === 'other'
    return report(isBroken ? 'failed' : 'skipped', name, error.message)
  }
}

async function tryEach(attempts: readonly Attempt[], atOnce: number): Promise<void> {
  await inParallel(attempts, atOnce, async ([name, attempt]) => {
    try {
      report('passed', name, await attempt())
    } catch (error) {
      report('failed', name, messageOf(error))
    }
  })
}

/** Returns a row for each subject on which all commands passed. */
async function tryMainCommands(subjects: readonly Target[]): Promise<string[][]> {
  const cells = new Map<string, string[]>()
  const attemptsOf = (command: keyof typeof MAIN_COMMANDS) =>
    subjects.toReversed().map((subject): Attempt => {
      const name = `${command} ${subject.name}`
      return [
        name,
        async () => {
          await using out = await temporaryFolder()
          const found = await MAIN_COMMANDS[command](subject, out.path)
          cells.set(name, found)
          return found.join(', ')
        },
      ]
    })
  const waiting = ['run', 'trace-syscalls', 'perf-stat'] as const
  const secondProfiles = subjects
    .filter(({ name }) => name in SECOND_PROFILES)
    .map(
      ({ name, argument }): Attempt => [
        `second profile of ${name}`,
        () => runSecondProfile(argument),
      ],
    )
  await tryEach([...secondProfiles, ...waiting.flatMap(attemptsOf)], COMMANDS_AT_ONCE)
  await tryEach(attemptsOf('flamegraph'), PROFILES_AT_ONCE)
  return subjects
    .map(({ name, argument }) => [
      `\`${argument}\``,
      ...Object.keys(MAIN_COMMANDS).flatMap((command) => cells.get(`${command} ${name}`) ?? []),
    ])
    .filter((row) => row.length === COLUMNS.length)
}

async function crashOneMember({ name, argument }: Target): Promise<RunRecord> {
  await using out = await temporaryFolder()
  const { code, stdout, stderr } = await cli(
    [
      ...['run', argument, '--nodes', `${NODES}`, '--scenario', 'crash', '--crashes', '1'],
      ...['--warmup', '5s', '--seed', '1', '--no-bare-rtt', '--out', out.path, '--json'],
      ...PATIENT_JOIN,
      ...Object.entries(PATIENT_TIMERS[name] ?? {}).map(
        ([setting, ms]) => `--${SETTING_FLAGS[setting as Setting]}=${ms}ms`,
      ),
      ...(findImplementation(argument).updates ? ['--updates', '5'] : []),
    ],
    { drawsCharts: true },
  )
  assert.equal(code, 0, `exit code ${code}\n${stderr}${stdout.slice(0, 2000)}`)
  return JSON.parse(stdout)
}

/** Returns a summary. Times have only a lower bound, which a busy machine cannot violate. */
function verify({ name, argument, version }: Target, record: RunRecord): string {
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
  const implementation = findImplementation(argument)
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
  return `${version}, first declared dead after ${detectionS.toFixed(1)} s`
}
