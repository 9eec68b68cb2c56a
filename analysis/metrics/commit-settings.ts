/** Names what a commit changes and a measurement does not show: its default settings, and the files that its build did not use. */

import { listed } from '../formatting/format.ts'
import type { Executed } from '../records/executed.ts'
import type { Finding } from '../records/findings/finding.ts'

/** The key in `Executed.defaults` for the options with which our agent asks Node to start it. */
export const NODE_OPTIONS_KEY = 'Node options'

const NAMES_MAX = 3
/** The settings that take effect only when a probe fails. */
const OF_DETECTION =
  /^--(?:suspicion|confirmations|relays|local-health|buddy|nack|tcp-ping|trust|pause|witnesses|isolation)/

type Side =
  Pick<Executed, 'defaults' | 'overridden' | 'unbuilt' | 'unlikeRun' | 'unused'> | undefined

/**
 * An idle cluster and a count of instructions use few of the settings, so by default every changed one is a finding. With
 * `exercisesDefaults`, as under faults, only those that the runs override are.
 */
export function findingsOfCommits(
  base: Side,
  candidate: Side,
  { exercisesDefaults = false }: { readonly exercisesDefaults?: boolean } = {},
): Finding[] {
  const overridden = [base, candidate].flatMap((side) => side?.overridden ?? [])
  const settings = changedKeys(base?.defaults, candidate?.defaults).filter(
    (name) => !exercisesDefaults || overridden.includes(name),
  )
  const changes = settings.map((name) =>
    changeText(name, base?.defaults?.[name], candidate?.defaults?.[name]),
  )
  const files = changedKeys(base?.unbuilt, candidate?.unbuilt)
  const findings: Finding[] = []
  if (settings.length > 0) {
    findings.push({
      code: 'default-changed',
      message: `the commit changes ${shortList(changes)}`,
      advice: adviceOnDefaults(settings, overridden),
    })
  }
  if (files.length > 0) {
    findings.push({
      code: 'change-not-built',
      message: `the commit changes ${shortList(files)}, which the build of the member does not use`,
      advice: 'To measure that change, build a member of your own with --build and --start.',
    })
  }
  return [
    ...findings,
    ...findingsOfUnused(candidate?.unused),
    ...findingsOfLastRun(candidate?.unlikeRun),
  ]
}

function findingsOfUnused(unused: Executed['unused']): Finding[] {
  if (unused === undefined) return []
  const { files, older, isWholeChange } = unused
  const message = `the changed ${shortList(files)} ${files.length === 1 ? 'is' : 'are'} neither compiled into the program nor loaded by it, and both sides have your older ${older}`
  const advice = `If ${older} is made from ${shortList(files)}, add --build with the command that makes it.`
  return [{ code: isWholeChange ? 'change-not-built' : 'change-partly-used', message, advice }]
}

export function findingsOfLastRun(
  { build, variables, isNamedInChange, lacking = [] }: Executed['unlikeRun'] = { variables: [] },
): Finding[] {
  const findings = findingsOfIgnored(lacking)
  if (build !== undefined) {
    findings.push({
      code: 'other-program',
      message: `${build} gives another program than you built from the same source`,
      advice: 'Add --build with the command that you use. It is remembered for this folder.',
    })
  }
  if (variables.length > 0) {
    findings.push({
      code: isNamedInChange ? 'other-program' : 'other-variables',
      message: `${shortList(variables)} ${variables.length === 1 ? 'differs' : 'differ'} from the environment of the last run`,
      advice: 'Use the same variables for both commands, or repeat the run with these.',
    })
  }
  return findings
}

export function findingsOfIgnored(paths: readonly string[]): Finding[] {
  if (paths.length === 0) return []
  const message = `the code refers to ${shortList(paths)}, which git ignores, and which a side lacks`
  const advice =
    'Stage it with git add --force, or move it out of the folder of a build. Large data needs a view: see swimbench doctor.'
  return [{ code: 'ignored-input', message, advice }]
}

/** `a, b, c and 4 more` */
export function shortList(names: readonly string[]): string {
  const rest = names.length > NAMES_MAX ? [`${names.length - NAMES_MAX} more`] : []
  return listed([...names.slice(0, NAMES_MAX), ...rest])
}

/** None if the values of either side are unknown. */
function changedKeys(before: Executed['defaults'], after: Executed['defaults']): string[] {
  if (before === undefined || after === undefined) return []
  return Object.keys({ ...before, ...after }).filter((key) => before[key] !== after[key])
}

function changeText(name: string, before = '', after = ''): string {
  if (name !== NODE_OPTIONS_KEY)
    return `the default of ${name} from ${before || 'none'} to ${after || 'none'}`
  const edit = (verb: string, from: string, other: string): string[] => {
    const options = from.split(' ').filter((one) => one !== '' && !other.split(' ').includes(one))
    return options.length > 0 ? [`${verb} ${options.join(' ')}`] : []
  }
  const edits = [...edit('adds', after, before), ...edit('removes', before, after)]
  return `the agent's Node options (it ${edits.join(' and ')})`
}

function adviceOnDefaults(settings: readonly string[], overridden: readonly string[]): string {
  const replaced = settings.filter((name) => overridden.includes(name))
  const cause =
    replaced.length > 0
      ? `These runs override ${shortList(replaced)} on both sides.`
      : 'These runs may not show all of its effect.'
  const remedy = settings.every((name) => OF_DETECTION.test(name))
    ? 'To measure it, use compare --scenario crash without protocol flags.'
    : 'To measure it, record each commit with swimbench run, and compare those runs.'
  return `${cause} ${remedy}`
}
