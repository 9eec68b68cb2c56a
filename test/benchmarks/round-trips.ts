/**
 * Checks whether `run` and `flamegraph` explain a delay that is planted in other programs.
 *
 * `npm run bench -- round-trips [run] [flamegraph] [--languages c,go,node,python,jvm] [--plants sleep,work,lock,none]
 * [--duration 10s] [--out FOLDER]`. `--out` keeps the members and all output.
 *
 * test/fixtures/late-acks/README.md describes the members, and the environment variables that they inherit.
 */
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { ATTRIBUTES } from '../../agent/telemetry/attributes.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { temporaryFolder } from '../../harness/machine/files/temporary-folder.ts'
import { buildMember, LANGUAGES, type Planted, readTruth } from '../support/late-acks.ts'

const CLI = join(import.meta.dirname, '../../dist/harness/cli/main.js')
const COMMANDS = ['run', 'flamegraph']
const RIGHT_CAUSES: Record<string, string> = { sleep: 'blocked', work: 'busy', lock: 'blocked' }
/** Only a table has several spaces between two words. */
const TABLE_ROW = /^.*\S {2,}\S/m

type Row = Record<string, string | number | boolean>

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    languages: { type: 'string', default: LANGUAGES.join() },
    plants: { type: 'string', default: Object.keys(RIGHT_CAUSES).join() },
    duration: { type: 'string' },
    out: { type: 'string' },
  },
})
const plants = values.plants.split(',')
requireAmong(positionals, COMMANDS)
requireAmong(plants, [...Object.keys(RIGHT_CAUSES), 'none'])

await using scratch = await temporaryFolder()
const folder = resolve(values.out ?? scratch.path)
mkdirSync(folder, { recursive: true })
const members = values.languages
  .split(',')
  .map((language) => ({ language, words: buildMember(language, folder) }))

for (const command of positionals.length > 0 ? positionals : COMMANDS) {
  const rows: Record<string, Row> = {}
  for (const { language, words } of members) {
    for (const plant of plants) {
      const name = `${command}-${language}-${plant}`
      rows[name] = measure(command, words, plant, mkdtempSync(join(folder, `${name}-`)))
      console.error(name, JSON.stringify(rows[name]))
    }
  }
  console.table(rows)
}

function requireAmong(chosen: readonly string[], known: readonly string[]): void {
  const unknown = chosen.find((name) => !known.includes(name))
  if (unknown !== undefined) throw new Error(`${unknown} is not one of ${known.join(', ')}.`)
}

function measure(command: string, member: readonly string[], plant: string, cwd: string): Row {
  const truth = join(cwd, 'truth')
  mkdirSync(truth)
  const subject = `${member.map((word) => `'${word}'`).join(' ')} {address} {seed} ${plant} '${truth}'`
  const args = [CLI, command, subject]
  if (values.duration !== undefined) args.push('--duration', values.duration)
  if (command === 'run') args.push('--json')
  const { stdout, stderr, status } = spawnSync(process.execPath, args, {
    cwd,
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
  })
  writeFileSync(join(cwd, 'stdout.txt'), stdout)
  writeFileSync(join(cwd, 'stderr.txt'), stderr)
  if (status !== 0) {
    console.error(stderr)
    process.exitCode = 1
    return { failed: `exit code ${status}` }
  }
  if (command === 'run') return scoreCauses(JSON.parse(stdout), readTruth(truth), plant)
  const [opening = ''] = stdout.split(TABLE_ROW)
  return { named: new RegExp(`planted_?${plant}`, 'i').test(opening) }
}

function scoreCauses({ slowest }: RunRecord, truth: readonly Planted[], plant: string): Row {
  const kinds = slowest
    .filter((probe) => isPlanted(probe, truth))
    .map(({ cause }) => cause?.kind ?? 'unknown')
  const count = (kind: string | undefined): number => kinds.filter((one) => one === kind).length
  const wrong = kinds.filter((kind) => kind !== 'unknown' && kind !== RIGHT_CAUSES[plant])
  return {
    slowest: slowest.length,
    planted: kinds.length,
    right: count(RIGHT_CAUSES[plant]),
    unknown: count('unknown'),
    wrong: wrong.length,
    'wrong kinds': [...new Set(wrong)].map((kind) => `${count(kind)} ${kind}`).join(', '),
  }
}

/** Whether the middle of one of the target's plants lies between the ping and its ack. */
function isPlanted(
  { spans, target, answerS }: RunRecord['slowest'][number],
  truth: readonly Planted[],
): boolean {
  const startsNs = spans.flatMap(({ attributes }) => attributes[ATTRIBUTES.monotonicNs] ?? [])
  const sentS = Math.min(...startsNs.map(Number)) / 1e9
  return truth.some(({ address, fromS, toS }) => {
    const afterS = (fromS + toS) / 2 - sentS
    return address === target && afterS > 0 && afterS < (answerS ?? 0)
  })
}
