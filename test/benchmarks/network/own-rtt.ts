/**
 * Measures the RTT that members time themselves: on loopback without swimbench, and under `run` on both network paths.
 * It also checks swimbench's probe counts, and a planted delay, against the members' own account.
 */
import { cp, readdir, readFile, writeFile } from 'node:fs/promises'
import { findPackageJSON } from 'node:module'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { median, quantile } from 'simple-statistics'
import { ATTRIBUTES } from '../../../agent/telemetry/attributes.ts'
import { formatDuration } from '../../../analysis/formatting/format.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { FORWARDINGS, type Forwarding } from '../../../analysis/records/traffic.ts'
import { runCommand, startCommand } from '../../../harness/machine/command.ts'
import { nowNs } from '../../../harness/machine/now-ns.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'
import { atMost, printTable, type Target } from '../rtt/targets.ts'

const ROOT = dirname(findPackageJSON(import.meta.url) ?? '')
const CLI = join(ROOT, 'dist/harness/cli/main.js')
const NODES = 4
const WARMUP_MS = 2000
const PLANTED_US = 400
const PATHS = ['loopback', ...FORWARDINGS] as const

export type Design = {
  readonly rounds: number
  readonly seconds: number
  readonly intervalMs: number
}
type Subject = { readonly name: string; readonly program: string; readonly decoder?: string }
type Sample = { readonly ownS: readonly number[]; readonly record?: RunRecord }

/** Prints a table for each subject, and returns the targets. */
export async function ownRtt(folder: string, design: Design): Promise<Target[]> {
  const targets: Target[] = []
  for (const subject of [await buildC(folder), await buildMemberlist(folder)]) {
    const samples = { loopback: [] as Sample[], kernel: [] as Sample[], switch: [] as Sample[] }
    for (let round = 0; round < design.rounds; round++) {
      for (const path of round % 2 === 0 ? PATHS : PATHS.toReversed()) {
        samples[path].push(
          await (path === 'loopback'
            ? onLoopback(subject, design)
            : underRun(subject, design, path)),
        )
      }
    }
    const own = (path: keyof typeof samples, share: number) =>
      quantile(
        samples[path].flatMap(({ ownS }) => ownS),
        share,
      )
    const ratio = (path: Forwarding, share: number) => own(path, share) / own('loopback', share)
    const observedS = (path: Forwarding) =>
      median(samples[path].map(({ record }) => record?.rtt?.p50 ?? Number.NaN))
    const headers = [
      subject.name,
      'own p50',
      'over loopback',
      'own p99',
      'over loopback',
      'p50 from packets',
    ]
    printTable(
      headers.map((header, index) => ({ header, align: index === 0 ? 'left' : 'right' })),
      PATHS.map((path) => [
        path,
        ...[0.5, 0.99].flatMap((share) => [
          formatDuration(own(path, share)),
          path === 'loopback' ? '' : times(ratio(path, share)),
        ]),
        path === 'loopback' ? '' : formatDuration(observedS(path)),
      ]),
    )
    targets.push(
      atMost(`${subject.name}: own p50, kernel over loopback`, ratio('kernel', 0.5), 1.3, times),
      atMost(`${subject.name}: own p99, kernel over loopback`, ratio('kernel', 0.99), 1.5, times),
    )
    for (const path of FORWARDINGS) {
      const errors = samples[path].map(({ ownS, record }) => error(record?.rtt?.count, ownS.length))
      // Side by side, because the machine's speed drifts by more than a tenth of the delay.
      const [plainS = 0, delayedS = 0] = await Promise.all(
        [0, PLANTED_US].map(async (delayUs) => {
          const { record } = await underRun(subject, design, path, delayUs)
          return record?.rtt?.p50 ?? Number.NaN
        }),
      )
      const foundUs = 1e6 * (delayedS - plainS)
      targets.push(
        atMost(
          `${subject.name}, ${path}: largest error of the probe count`,
          Math.max(...errors),
          0.02,
          percent,
        ),
        atMost(
          `${subject.name}, ${path}: error of ${PLANTED_US} µs (${foundUs.toFixed(0)})`,
          error(foundUs, PLANTED_US),
          0.1,
          percent,
        ),
      )
    }
  }
  return targets
}

async function onLoopback({ program }: Subject, { seconds, intervalMs }: Design): Promise<Sample> {
  await using reports = await temporaryFolder()
  await using members = new AsyncDisposableStack()
  const addresses = Array.from({ length: NODES }, (_, index) => `127.77.0.${index + 1}:9000`)
  for (const [index, address] of addresses.entries()) {
    const args = [address, String(intervalMs), ...addresses.slice(0, index)]
    const options = { environment: { REPORT: reports.path }, stdin: 'pipe', bound: true } as const
    await members
      .use(await startCommand(program, args, options))
      .lines()
      .next()
  }
  await sleep(WARMUP_MS)
  const beganNs = nowNs()
  await sleep(seconds * 1000)
  return { ownS: await readOwn(reports.path, beganNs, seconds) }
}

async function underRun(
  { program, decoder }: Subject,
  { seconds, intervalMs }: Design,
  forwarding: Forwarding,
  delayUs = 0,
): Promise<Sample> {
  await using out = await temporaryFolder()
  await using reports = await temporaryFolder()
  const adapter = join(out.path, 'adapter.mjs')
  const fields = JSON.stringify({ name: 'timed', decoder })
  const environment = JSON.stringify({ REPORT: reports.path, DELAY_US: String(delayUs) })
  const command = `({ address, seeds }) => [${JSON.stringify(program)}, address, '${intervalMs}', ...seeds]`
  await writeFile(
    adapter,
    `export default { ...${fields}, command: ${command}, environment: () => (${environment}) }`,
  )
  // The command lowers its own priority while it measures, which a library call cannot do to its host program.
  const flags = ['--nodes', NODES, '--duration', `${seconds}s`, '--forwarding', forwarding]
  const args = [CLI, 'run', adapter, ...flags, '--no-bare-rtt', '--json', '--out', out.path]
  const { stdout } = await runCommand(process.execPath, args.map(String), { timeoutMs: 300_000 })
  const record: RunRecord = JSON.parse(stdout)
  // A cycle's span uses the members' clock, while the record gives its time since the start of the measurement.
  const traced = record.slowest.find(({ spans }) => spans.length > 0)
  const beganNs =
    Number(traced?.spans[0]?.attributes[ATTRIBUTES.monotonicNs]) - (traced?.atS ?? 0) * 1e9
  return { record, ownS: await readOwn(reports.path, beganNs, record.durationS) }
}

/** Each line has a probe's send time and its RTT, in nanoseconds. */
async function readOwn(folder: string, beganNs: number, seconds: number): Promise<number[]> {
  const texts = await Promise.all(
    (await readdir(folder)).map((file) => readFile(join(folder, file), 'utf8')),
  )
  return texts
    .join('')
    .split('\n')
    .flatMap((line) => {
      const [sentNs = 0, rttNs = 0] = line.split(' ').map(Number)
      return beganNs <= sentNs && sentNs < beganNs + seconds * 1e9 ? rttNs / 1e9 : []
    })
}

async function buildC(folder: string): Promise<Subject> {
  const program = join(folder, 'c-member')
  await build(
    'cc',
    ['-O2', '-DTIMED', '-o', program, join(ROOT, 'test/fixtures/explained/member.c')],
    folder,
  )
  return { name: 'C member', program }
}

async function buildMemberlist(folder: string): Promise<Subject> {
  for (const file of ['go.mod', 'go.sum'])
    await cp(join(ROOT, 'harness/subjects/memberlist', file), join(folder, file))
  await cp(join(ROOT, 'test/fixtures/go/timed-member.go'), join(folder, 'member.go'))
  const program = join(folder, 'go-member')
  await build('go', ['build', '-mod=mod', '-o', program, 'member.go'], folder)
  return { name: 'memberlist', program, decoder: 'memberlist' }
}

async function build(tool: string, args: readonly string[], cwd: string): Promise<void> {
  const { exit, stderr } = await runCommand(tool, args, { cwd, timeoutMs: 300_000 })
  if (exit.code !== 0) throw new Error(`${tool} failed: ${stderr}`)
}

function error(actual: number | undefined, expected: number): number {
  return Math.abs((actual ?? Number.NaN) / expected - 1)
}

function times(ratio: number): string {
  return `${ratio.toFixed(2)} ×`
}

function percent(share: number): string {
  return `${(100 * share).toFixed(1)} %`
}
