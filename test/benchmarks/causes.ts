/**
 * Checks whether the summaries of a plain `run`, `flamegraph` and `compare` name a cause that is planted before every ack.
 *
 * `npm run bench -- causes [--commands run,flamegraph,compare] [--languages c,go,node,python,jvm] [--plants disk,held,sleep,work,pool]
 * [--duration 30s] [--at-once 1] [--prefix WORDS] [--cli FILE] [--out FOLDER]`. By default, only `run` is tried. The plants `lock` and
 * `none` can be chosen too. `--duration` is that of `run`. `--prefix` starts each command, for example as another user. `--out` keeps
 * the members and all output.
 *
 * Each member probes once a second, and a plant takes 2 ms. test/fixtures/late-acks/README.md describes them.
 */
import { execFile, execFileSync } from 'node:child_process'
import { chmodSync, chownSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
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
    commands: { type: 'string', default: 'run' },
    prefix: { type: 'string', default: '' },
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
if (values.prefix) chmodSync(folder, 0o755)
const prefix = values.prefix.split(' ').filter(Boolean)
const commands = values.commands.split(',')
const cases = values.languages.split(',').flatMap((language) => {
  const words = buildMember(language, folder)
  return values.plants.split(',').map((plant) => ({ name: `${language}-${plant}`, words, plant }))
})
const rows: Record<string, Record<string, string | number | boolean>> = {}
const waiting = cases.values()
await Promise.all(
  Array.from({ length: Number(values['at-once']) }, async () => {
    for (const { name, words, plant } of waiting) {
      rows[name] = await measure(name, words, plant)
      console.error(name, JSON.stringify(rows[name]))
    }
  }),
)
console.table(rows)
const countOf = (fits: (row: (typeof rows)[string]) => unknown): number =>
  Object.values(rows).filter(fits).length
if (commands.includes('run')) {
  const kinds = ['right', 'unknown', 'wrong'].map(
    (one) => `${countOf(({ kind }) => kind === one)} ${one}`,
  )
  console.log(`The table of run, of ${cases.length}: ${kinds.join(', ')}.`)
}
const named = commands.map((command) => `${command} ${countOf((row) => row[command])}`)
const inAll = countOf((row) => commands.every((command) => row[command]))
console.log(`The planted function, of ${cases.length}: ${named.join(', ')}; all of them ${inAll}.`)

async function measure(name: string, member: readonly string[], plant: string) {
  const cwd = mkdtempSync(join(folder, `${name}-`))
  if (values.prefix) chownSync(cwd, Number(execute(['id', '-u'], folder)), -1)
  const subject = `${quoted(member)} {address} {seed} ${plant}`
  const argsOf: Record<string, string[]> = {
    run: [subject, '--duration', values.duration],
    flamegraph: [subject],
    compare: ['--start', 'sh start.sh {address} {seed}'],
  }
  const row: (typeof rows)[string] = {}
  for (const command of commands) {
    if (command === 'compare') plantAsEdit(cwd, member, plant)
    const startedMs = performance.now()
    const stdout = await outputOf([command, ...(argsOf[command] ?? [])], cwd)
    if (command === 'run') Object.assign(row, judgeTable(stdout, plant))
    row[command] = new RegExp(`planted_?${plant}`, 'i').test(answerOf(command, stdout))
    row[`${command}, s`] = Math.round((performance.now() - startedMs) / 1000)
  }
  return row
}

/** Makes `cwd` a repository whose commit starts the member without a plant, and whose working tree starts it with this one. */
function plantAsEdit(cwd: string, member: readonly string[], plant: string): void {
  const write = (one: string): void =>
    writeFileSync(join(cwd, 'start.sh'), `exec ${quoted(member)} "$@" ${one}\n`)
  write('none')
  writeFileSync(join(cwd, '.gitignore'), '*\n!start.sh\n')
  const author = '-c user.name=bench -c user.email=bench@example.com'
  for (const line of ['init -q', 'add start.sh', `${author} commit -qm Start`])
    execute(['git', ...line.split(' ')], cwd)
  write(plant)
}

function execute(command: readonly string[], cwd: string): string {
  const [file = '', ...words] = [...prefix, ...command]
  return execFileSync(file, words, { cwd, encoding: 'utf8' })
}

function quoted(words: readonly string[]): string {
  return words.map((word) => `'${word}'`).join(' ')
}

/** A command that fails has named nothing, and the benchmark goes on. */
async function outputOf(args: readonly string[], cwd: string): Promise<string> {
  const [file = '', ...words] = [...prefix, process.execPath, values.cli, ...args]
  const { stdout = '', stderr = '' } = await promisify(execFile)(file, words, {
    cwd,
    env: ENVIRONMENT,
  }).catch((error) => error)
  writeFileSync(join(cwd, `${args[0]}.txt`), stderr + stdout)
  return stdout
}

/** A function that is only in a table of `flamegraph` or `compare` was not named. Their answers are the first paragraph. */
function answerOf(command: string, stdout: string): string {
  const paragraphs = stdout.split('\n\n')
  if (command === 'run') return stdout
  const answer = paragraphs.find((one) => /^\s*[✓✗?!]|In a round trip/m.test(one)) ?? ''
  return command === 'flamegraph' ? (answer.split(/\.\s/)[0] ?? '') : answer
}

function judgeTable(stdout: string, plant: string): { row: string; kind: string } {
  const labels = [...stdout.matchAll(/^ {2}(\S.*?) {2,}[\d.]+ [µm]?s +[█-▏]+$/gm)].map(
    ([, label = '']) => label,
  )
  const row = labels.find((label) => !OF_MACHINE.test(label)) ?? ''
  const isUnknown = row === '' || UNKNOWN.test(row)
  return { row, kind: isUnknown ? 'unknown' : RIGHT_ROWS[plant]?.test(row) ? 'right' : 'wrong' }
}
