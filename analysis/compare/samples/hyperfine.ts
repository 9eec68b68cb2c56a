/** Makes a series of each command in hyperfine's exports, and names it without its secrets. */
import { median } from 'simple-statistics'
import { redact } from '../../readers/logs/redact.ts'
import { jsonResults, type Result, summaryResults } from './hyperfine-exports.ts'
import {
  chosenIndex,
  type FileSide,
  fileOf,
  Problems,
  quoted,
  type SampleFile,
  type Series,
  type SeriesChoice,
  unreadable,
} from './series.ts'
import { SECONDS } from './units.ts'

/** Of a longer path only the file's name is shown, which would otherwise be cut off. */
const PATH_CHARS_MAX = 60
const PROGRAM =
  /^\s*(?:\w+=(?:'[^']*'|"[^"\\$`]*"|[^\s'"\\$`(])*\s+)*((?:\$\{?\w+\}?|[A-Z]:(?=\\))?[\w./\\~+-]*)(.*)/
const SCRIPT =
  /^(?: run| -jar)? [\w./~][\w./~+-]*\.(?:[cm]?[jt]s|py|rb|sh|pl|php|lua|exs|go|jar)(?= |$)/
const CHANGE_OF_FOLDER = /^cd [\w./~+-]+ ?(?:&&|;) */
const PINNING = /^taskset (?:-c )?\d[\da-fx,-]* /
const SUBCOMMAND = /^ [a-z][a-z_-]{0,15}(?= |$)/
const FLAG = /^(?:--[a-z-]{2,30}|-[a-zA-Z]\d{0,2})$/
/** By its shape, `-sha256` could be `-s` with a password. So only known names count as such flags. */
const ALGORITHM_FLAG =
  /^--?(?:sha|shake|md|ripemd|blake|sm|crc|xxh|aes|chacha|rsa|base|utf|lz|http|tls|avx|sse)(?:-?\d{1,4}[bs]?){1,2}(?:-(?:cbc|ctr|ecb|gcm))?$/
const ROUND_NUMBER = /^-?\d{1,3}0*$/

/** Undefined if the value is not such an export. */
export function parseHyperfine(value: unknown, choice: SeriesChoice): SampleFile | undefined {
  const results = jsonResults(value)
  return results && commandsFile(results, choice)
}

/** Reads the CSV or the Markdown export, with each command's mean as its only run. Undefined for other text. */
export function parseHyperfineSummary(text: string, choice: SeriesChoice): SampleFile | undefined {
  const results = summaryResults(text)
  const untimed = results.find(({ times }) => times.length === 0)
  if (untimed)
    return unreadable(
      `${shownCommand(untimed.command)} has no mean wall time. Save the runs: hyperfine --export-json FILE`,
    )
  return results.length === 0 ? undefined : commandsFile(results, choice)
}

function commandsFile(results: readonly Result[], choice: SeriesChoice): SampleFile {
  const commands = results.map(({ command }) => command)
  // These names are the ids of metrics, which scripts use.
  const shown = commands.map((command) => shownCommand(command))
  const names = numbered(shown)
  const series = results.map(
    (result, index): Series => ({
      ...timesOf(result),
      name: names[index] || undefined,
      ...(results.length > 1 && { listedAs: shown[index] ?? '' }),
    }),
  )
  const programs = commands.map((command) => PROGRAM.exec(command)?.[1] ?? '')
  const index = chosenIndex(commands, choice) ?? chosenIndex(programs, choice)
  // Commands that differ only in their hidden arguments can be told apart by their times.
  const entries = results.map(({ times }, at) => {
    const time = times.length === 0 ? 'no runs' : `${median(times).toPrecision(3)} s`
    return `${shown[at]} (${time})`
  })
  return { ...fileOf('command', series, index, entries), sides: () => sidesOf(results) }
}

function sidesOf(results: readonly Result[]): FileSide[] {
  const groups = [...Map.groupBy(results, ({ parameters }) => JSON.stringify(parameters)).values()]
  // An interrupted scan has fewer commands at its last value.
  const isScan = groups.length > 1 && groups.slice(0, -1).every(({ length }) => length > 1)
  if (!isScan) return labelledSides(results)
  const settings = numbered(groups.map(([first]) => settingText(first?.parameters)))
  return groups.flatMap((group, at) =>
    labelledSides(group).map((side) => ({ ...side, setting: settings[at] ?? '' })),
  )
}

/** A parameter is an argument, so only a value that looks like a size is shown. */
function settingText(parameters: Result['parameters'] = {}): string {
  const texts = Object.entries(parameters).map(([name, value]) => {
    const isSize = ROUND_NUMBER.test(value) || Number.isInteger(Math.log2(Number(value)))
    return quoted(`${name}=${isSize ? value : '…'}`)
  })
  return texts.join(' ')
}

function labelledSides(results: readonly Result[]): FileSide[] {
  const commands = results.map(({ command }) => command.replace(CHANGE_OF_FOLDER, ''))
  const labels = numbered(labelsOf(withoutSharedPinning(commands)))
  return results.map((result, at) => {
    const label = labels[at] ?? ''
    return {
      label,
      series: [{ ...timesOf(result), name: label, listedAs: shownCommand(result.command) }],
    }
  })
}

function withoutSharedPinning(commands: readonly string[]): string[] {
  const isShared = new Set(commands.map((command) => PINNING.exec(command)?.[0])).size === 1
  return commands.map((command) => (isShared ? command.replace(PINNING, '') : command))
}

/** Adds its position to each name that occurs more than once. */
function numbered(names: readonly string[]): string[] {
  const namesakes = Map.groupBy(names, (name) => name)
  return names.map((name, at) => (namesakes.get(name)?.length === 1 ? name : `${name} #${at + 1}`))
}

/** Commands that look alike are told apart by the names of their flags and by small numbers, which are no secrets. */
function labelsOf(commands: readonly string[]): string[] {
  const shown = shownCommands(commands)
  const words = commands.map((command) => redact(command).split(/[\s=]+/))
  const namesakes = Map.groupBy(words, (_, at) => shown[at])
  return shown.map((name, at) => {
    const own = (words[at] ?? []).filter(
      (word) =>
        [FLAG, ALGORITHM_FLAG, ROUND_NUMBER].some((pattern) => pattern.test(word)) &&
        !namesakes.get(name)?.every((other) => other.includes(word)),
    )
    return [name, ...own.slice(0, 3)].join(' ')
  })
}

/** Shows the subcommands of a program if they differ. */
function shownCommands(commands: readonly string[]): string[] {
  const byProgram = Map.groupBy(commands.map(partsOf), ({ program }) => program)
  return commands.map((command) => {
    const { program, subcommand } = partsOf(command)
    const differs = byProgram.get(program)?.some((other) => other.subcommand !== subcommand)
    return shownCommand(command, differs)
  })
}

/** A run that failed may have done none of its work, so its time is left out. */
function timesOf(result: Result): Omit<Series, 'name'> {
  const problems = new Problems()
  const runs = result.times.flatMap((timeS, index) => {
    const code = result.exit_codes?.[index]
    if (code === undefined || code === 0) return { timeS, position: index + 1 }
    const ending = code === null ? 'was killed' : `exited with ${code}`
    problems.addFailedRun(`run ${index + 1} ${ending}, and was left out`)
    return []
  })
  return {
    keys: [result.command, result.command.replace(/^\.\//, '')],
    unit: SECONDS,
    better: 'lower',
    shape: 'values',
    lists: [runs.map(({ timeS }) => timeS)],
    origins: runs.map(({ position }) => ({ position })),
    problems,
    timeUnits: ['s'],
  }
}

/** A command's arguments and variables may be secret, so only its program and its script are shown. */
function shownCommand(command: string, hasSubcommand = false): string {
  const { program, subcommand, rest } = partsOf(command)
  const shown = hasSubcommand ? subcommand : ''
  return quoted(`${program}${shown}${rest === shown ? '' : ' …'}`)
}

/** `program` includes its script. `rest` is all that follows, and begins with `subcommand`, which may be empty. */
function partsOf(command: string): Record<'program' | 'subcommand' | 'rest', string> {
  const [, program = '', rest = ''] = PROGRAM.exec(command) ?? []
  const script = SCRIPT.exec(rest)?.[0] ?? ''
  const isLong = program.length > PATH_CHARS_MAX && redact(program) === program
  const shown = isLong ? program.replace(/^.*(?=[/\\])/, '…') : program
  const after = rest.slice(script.length)
  return { program: shown + script, subcommand: SUBCOMMAND.exec(after)?.[0] ?? '', rest: after }
}
