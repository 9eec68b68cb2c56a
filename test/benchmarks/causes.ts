/**
 * Checks whether the summary of a plain `run` names a cause that is planted before every ack.
 *
 * `npm run bench -- causes [--languages c,go,node,python,jvm] [--plants disk,held,sleep,work,pool] [--duration 30s] [--at-once 1]
 * [--cli FILE] [--out FOLDER]`. The plants `lock` and `none` can be chosen too. `--out` keeps the members and all output.
 *
 * Each member probes once a second, and a plant takes 2 ms. test/fixtures/late-acks/README.md describes them.
 */
import { execFile } from 'node:child_process'
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { parseArgs, promisify } from 'node:util'
import { temporaryFolder } from '../../harness/machine/files/temporary-folder.ts'
import { buildMember, LANGUAGES } from '../support/late-acks.ts'

const ENVIRONMENT = { PING_MS: '1000', LATE_EVERY: '1', DELAY_US: '2000', ...process.env }
/** The table's row for each plant. A goroutine of a pool may well run on the thread that received the ping. */
const RIGHT_ROWS: Record<string, RegExp> = {
  disk: /waiting for the disk/,
  held: /waiting for a lock/,
  lock: /waiting for a lock/,
  sleep: /waiting for a timer/,
  work: /running/,
  pool: /running/,
  none: /running|waking/,
}
/** These rows are true of any plant on a busy machine, and the next one is judged. */
const OF_MACHINE = /waiting for a CPU|waking up|in the network/
const UNKNOWN = /asleep or changing threads|blocked/

const { values } = parseArgs({
  options: {
    languages: { type: 'string', default: LANGUAGES.join() },
    plants: { type: 'string', default: 'disk,held,sleep,work,pool' },
    duration: { type: 'string', default: '30s' },
    'at-once': { type: 'string', default: '1' },
    cli: { type: 'string', default: join(import.meta.dirname, '../../dist/harness/cli/main.js') },
    out: { type: 'string' },
  },
})

await using scratch = await temporaryFolder()
const folder = resolve(values.out ?? scratch.path)
mkdirSync(folder, { recursive: true })
const cases = values.languages.split(',').flatMap((language) => {
  const words = buildMember(language, folder)
  return values.plants.split(',').map((plant) => ({ name: `${language}-${plant}`, words, plant }))
})
const rows: Record<string, Awaited<ReturnType<typeof measure>>> = {}
const waiting = cases.values()
await Promise.all(
  Array.from({ length: Number(values['at-once']) }, async () => {
    for (const { name, words, plant } of waiting) rows[name] = await measure(name, words, plant)
  }),
)
console.table(rows)
const countOf = (kind: string): number =>
  Object.values(rows).filter((row) => row.kind === kind).length
const named = Object.values(rows).filter((row) => row.function).length
console.log(
  `Of ${cases.length}: ${countOf('right')} right, ${countOf('unknown')} unknown, ${countOf('wrong')} wrong; ${named} with the function.`,
)

async function measure(name: string, member: readonly string[], plant: string) {
  const cwd = mkdtempSync(join(folder, `${name}-`))
  const subject = `${member.map((word) => `'${word}'`).join(' ')} {address} {seed} ${plant}`
  const args = [values.cli, 'run', subject, '--duration', values.duration]
  const running = promisify(execFile)(process.execPath, args, { cwd, env: ENVIRONMENT })
  const phases: { text: string; atMs: number }[] = []
  running.child.stderr?.on('data', (text) => phases.push({ text, atMs: performance.now() }))
  const { stdout, stderr } = await running
  writeFileSync(join(cwd, 'output.txt'), stderr + stdout)
  const began = phases.find(({ text }) => /^tracing/m.test(text))
  const ended = phases.find(({ text }) => /^recording/m.test(text))
  const baseline = phases.findLast(({ text }) => /^baseline/m.test(text))
  const endMs = began && baseline && baseline.atMs > began.atMs ? baseline.atMs : ended?.atMs
  const labels = [...stdout.matchAll(/^ {2}(\S.*?) {2,}[\d.]+ [µm]?s +[█-▏]+$/gm)].map(
    ([, label = '']) => label,
  )
  const row = labels.find((label) => !OF_MACHINE.test(label)) ?? ''
  const isUnknown = row === '' || UNKNOWN.test(row)
  return {
    row,
    kind: isUnknown ? 'unknown' : RIGHT_ROWS[plant]?.test(row) ? 'right' : 'wrong',
    function: new RegExp(`planted_?${plant}`, 'i').test(stdout),
    'traced, s': began && endMs ? Math.round((endMs - began.atMs) / 100) / 10 : 0,
  }
}
