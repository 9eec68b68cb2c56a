/** The step of action.yml that runs `check` and `compare`, writes the job summary, and fails if either did. */
import { spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import {
  appendFileSync,
  existsSync,
  globSync,
  mkdtempSync,
  readFileSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { parseCheck } from '../analysis/check/result.ts'
import { markdownFence, markdownText } from '../analysis/documents/escape.ts'
import { inputOf, WrongCheckoutError } from './action-commits.ts'
import { findsOf, repeatMarkdown, withLocalFiles } from './action-repeat.ts'

type Command = 'check' | 'compare'
/** `alert` says why the command failed the job, and is empty if it did not. */
type Section = { readonly alert: string; readonly body: string }

const CLI = join(process.env['GITHUB_ACTION_PATH'] ?? '', 'dist/harness/cli/main.js')
/** Two sections must fit into a comment, which has at most 65,536 characters. */
const SECTION_CHARS_MAX = 25_000
const HEADLINE_CHARS_MAX = 600
const { RUNNER_TEMP = '', GITHUB_OUTPUT = '', GITHUB_STEP_SUMMARY = '' } = process.env
const folder = mkdtempSync(join(RUNNER_TEMP, 'swimbench-'))
const [reportPath, markdownPath] = [join(folder, 'report.md'), join(folder, 'compare.md')]
const cancellation = new AbortController()

function flagValue(words: readonly string[], flag: string): string | undefined {
  const index = words.findIndex((word) => word.split('=')[0] === flag)
  return index < 0 ? undefined : words[index]?.slice(flag.length + 1) || words[index + 1]
}

/** The words of an input, with the flags that it lacks. */
function argumentsOf(command: Command, words: readonly string[]): string[] {
  const lacking = (flag: string, value: string) =>
    flagValue(words, flag) === undefined ? [flag, value] : []
  // --fail-on is repeatable, so the input's own adds to this one.
  const gate =
    command === 'compare' ? ['--fail-on', 'regression', ...lacking('--markdown', markdownPath)] : []
  return [...words, ...lacking('--out', out), ...gate]
}

/** Runs a command with its output in the job's log. */
async function run(command: Command, args: readonly string[]): Promise<Section> {
  const checkFiles = () => globSync('*/check.json', { cwd: results })
  const earlierChecks = checkFiles()
  // The runner must not take members' output for workflow commands.
  const resumeWord = randomUUID()
  console.log(`::stop-commands::${resumeWord}`)
  const child = spawn(process.execPath, [CLI, command, ...args], {
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  cancellation.signal.addEventListener('abort', () => child.kill('SIGINT'))
  const output = { stdout: '', stderr: '' }
  for (const name of ['stdout', 'stderr'] as const) {
    child[name].setEncoding('utf8').on('data', (text: string) => {
      process[name].write(text)
      output[name] += text
    })
  }
  const [code, signal] = await once(child, 'close')
  console.log(`\n::${resumeWord}::`)
  if (code !== 0) process.exitCode = 1
  const checkFile = checkFiles().find((file) => !earlierChecks.includes(file))
  const stored = parseCheck(checkFile ? readFileSync(join(results, checkFile), 'utf8') : '')
  const headline = stored.ok ? stored.value.decision?.text : undefined
  const cause = markdownText(headline?.slice(0, HEADLINE_CHARS_MAX) ?? '')
  const ending = signal ?? `exit code ${code}`
  const alert =
    code === 0 ? '' : `❌ **\`swimbench ${command}\` failed the job (${ending}).** ${cause}\n\n`
  // Markdown is never cut, because an open code block would turn the members' text after it into markup.
  const markdown =
    command === 'compare' && existsSync(markdownPath) ? readFileSync(markdownPath, 'utf8') : ''
  if (markdown !== '' && markdown.length <= SECTION_CHARS_MAX) {
    return code === 99
      ? { alert: '', body: `${markdown}\n\n${alert}` }
      : { alert, body: `${markdown}\n\n` }
  }
  const finds =
    checkFile && stored.ok ? await findsOf(stored.value, join(results, dirname(checkFile))) : []
  const text =
    withLocalFiles(output.stdout, finds).slice(0, SECTION_CHARS_MAX) ||
    output.stderr.slice(-SECTION_CHARS_MAX)
  return {
    alert,
    body: `## swimbench ${command}\n\n${markdownFence(text.trimEnd().split('\n'))}\n\n${await repeatMarkdown(finds)}`,
  }
}

/** The comparison comes first, after any failure that it does not show itself. */
function saveReport(): void {
  const all = [...sections.values()]
  const report = [...all.map(({ alert }) => alert), ...all.map(({ body }) => body).reverse()].join(
    '',
  )
  writeFileSync(reportPath, report)
  writeFileSync(GITHUB_STEP_SUMMARY, report)
}

/** Fails the job without a verdict, and puts the reason into the summary and the comment. */
function reportRefusal(error: unknown): never {
  if (!(error instanceof WrongCheckoutError)) throw error
  console.log(`::error::${error.message}`)
  const report = `❌ **Nothing was judged.** ${markdownText(error.message)}\n`
  for (const path of [reportPath, GITHUB_STEP_SUMMARY]) writeFileSync(path, report)
  appendFileSync(GITHUB_OUTPUT, `report=${reportPath}\n`)
  process.exit(2)
}

const inputs = new Map<Command, string[]>()
for (const command of ['check', 'compare'] as const) {
  const words = await inputOf(command).catch(reportRefusal)
  if (words.length > 0) inputs.set(command, words)
}
if (inputs.size === 0) {
  console.log('::error::The inputs check and compare are both empty. Set at least one.')
  process.exit(2)
}
const out = flagValue([...inputs.values()].flat(), '--out') ?? folder
const results = resolve(out, 'results')

// The report is saved after each command, so that a job which times out keeps what has finished.
const sections = new Map<Command, Section>()
for (const command of inputs.keys()) {
  const alert = `❌ **\`swimbench ${command}\` did not finish.** See the log of the job.\n\n`
  sections.set(command, { alert, body: '' })
}
saveReport()
appendFileSync(GITHUB_OUTPUT, `report=${reportPath}\nresults=${results}\n`)
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => cancellation.abort())
for (const [command, words] of inputs) {
  if (cancellation.signal.aborted) process.exit(130)
  sections.set(command, await run(command, argumentsOf(command, words)))
  saveReport()
}
