/** The options that all capture commands share: which process to inspect, for how long, and where to write. */

import { existsSync, statSync } from 'node:fs'
import { Args } from '@oclif/core'
import type { CaptureOptions } from '../../capture/record-capture.ts'
import type { FaultRequest } from '../../capture/target/capture-faults.ts'
import type { TargetRequest } from '../../capture/target/target.ts'
import type { TargetOrClusterOptions } from '../../capture/target/target-or-cluster.ts'
import { updateOptions, updatesFrom } from '../../cluster/workload/update-options.ts'
import { closest } from '../../machine/closest.ts'
import { writeDuration } from '../../machine/duration.ts'
import { isBinaryExecutable, magicOf } from '../../machine/files/read.ts'
import {
  duration,
  flagName,
  type Input,
  integer,
  readOptions,
  refuse,
  repeatable,
  text,
  toggle,
  type Values,
  withDefaults,
} from '../../machine/option.ts'
import { peers } from '../../peers/peer-options.ts'
import { conditionOptions, keyFile, out } from '../../run/options/common.ts'
import { scenarioFrom, scenarioOptions, withScenario } from '../../run/options/scenario.ts'
import { directOptions, localNetwork } from '../../run/run-options.ts'
import { foldersOf } from '../../store/out-folders.ts'
import { terminalOptions } from './terminal-options.ts'

export const TARGET_HELP =
  "A subject to start (a name that doctor lists, NAME@version, a folder, an adapter file, or a command such as './mine --bind {address} --join {seeds}'), the address of a running process (:9000, 127.0.0.1:9000 or [::1]:9000), or a saved file (- for standard input). The default is swimbench.adapter.ts, the program of the last run in this folder, or else the built-in agent, which is also started on a free address."

export const targetArgs = {
  subject: Args.string({
    description: TARGET_HELP,
    multiple: true,
    ignoreStdin: true,
  }),
}

export const faultOptions = {
  ...scenarioOptions,
  ...conditionOptions,
  network: localNetwork,
  seed: directOptions.seed,
}

/** Undefined if `input` asks for no fault, and for no particular network. */
export async function faultsFrom(input: Input): Promise<FaultRequest | undefined> {
  const table = await withScenario(faultOptions, input['scenario'])
  const given = Object.entries(input).filter(([name]) => Object.hasOwn(table, name))
  const values = withDefaults(table, readOptions(table, Object.fromEntries(given)))
  const { seed, network } = values
  const faults = { ...(await scenarioFrom(values)), seed, ...(network && { network }) }
  return faults.scenario === 'steady' && !faults.weather && !network ? undefined : faults
}

/** Each command picks the options that it needs, in the order of its help. */
export const captureOptions = {
  duration: duration('Duration of the capture.', { char: 'd', default: '10s' }),
  pid: integer('Process id to attach to. Required if several processes share the address.', {
    min: 1,
  }),
  join: repeatable(
    text(
      'Join an existing cluster through this member instead of starting peers. Repeatable. The key of your local swimbench cluster is found automatically.',
      { placeholder: '<address>' },
    ),
  ),
  keyFile,
  control: toggle('Measure the process without the tool first, to report the overhead.', {
    default: true,
    negatable: true,
  }),
  open: terminalOptions.open,
  quiet: terminalOptions.quiet,
  out,
  // These apply to the cluster that is started unless a running process is named.
  nodes: integer('Number of members to start, including the inspected one (default: 4).', {
    char: 'n',
    min: 1,
    max: 200,
  }),
  peers,
  probeInterval: duration(
    'Probe interval of the members that are started; a longer one gives fewer samples. Default: 10ms for flamegraph and clinic (built-in agent: 2ms), 100ms or 200ms for trace-syscalls and perf-stat (built-in agent: 10ms), 1s with --join. With --updates or --peers, members keep their own.',
  ),
  ...updateOptions,
  ...faultOptions,
}

type CaptureValues = Values<typeof captureOptions>

const ADDRESS = /^\d+$|^\S*:\d+$/
const COMMAND = /[\s{]/
const ADAPTER_FILE = /\.[cm]?[jt]s$/
const EXECUTABLE_BITS = 0o111
const NAME = /^[a-z]+$/

/** Returns the file or the target that the argument of a capture command names. `given` are the options that are set. */
export async function captureArgumentFrom(
  argument: string | undefined,
  values: Pick<CaptureValues, 'pid'>,
  given: readonly string[],
): Promise<{ readonly file: string } | { readonly request: TargetRequest }> {
  const kind = argument === undefined ? 'address' : await kindOfArgument(argument)
  if (argument === undefined || kind !== 'file')
    return { request: await requestFrom(kind, argument, values) }
  refuseLiveOptions(given)
  return { file: argument }
}

/** Refuses the `given` options that a saved file cannot take: all but `open`, `out`, `quiet` and those in `allowed`. */
export function refuseLiveOptions(given: readonly string[], allowed: readonly string[] = []): void {
  const liveOption = given.find((name) => !['open', 'out', 'quiet', ...allowed].includes(name))
  if (liveOption === undefined) return
  const needsCluster =
    liveOption in updateOptions || liveOption in faultOptions || liveOption === 'peers'
  refuse(
    `--${flagName(liveOption)} applies only to live captures`,
    `Omit the flag, or pass an implementation${needsCluster ? '' : ' or an address'} instead of a file.`,
  )
}

export type ArgumentKind = 'file' | 'address' | 'subject'

/** An existing file is saved output, unless it is an adapter or a program. */
export async function kindOfArgument(argument: string): Promise<ArgumentKind> {
  const stats = existsSync(argument) ? statSync(argument) : undefined
  const isFile = stats !== undefined && !stats.isDirectory()
  const isProgram = isFile && (ADAPTER_FILE.test(argument) || (stats.mode & EXECUTABLE_BITS) !== 0)
  const isSavedOutput = isFile && !isProgram
  if (argument === '-' || (isSavedOutput && !NAME.test(argument))) return 'file'
  if (!isFile && ADDRESS.test(argument)) return 'address'
  const { implementationNamed, KNOWN } = await import('../../subjects/registry.ts')
  if (implementationNamed(argument) !== undefined) {
    if (!isSavedOutput) return 'subject'
    process.stderr.write(
      `Reading the file ./${argument}. To start the implementation of that name, move the file or use another folder.\n`,
    )
  }
  if (isProgram && stats.isFile() && (await startsLikeProgram(argument))) return 'subject'
  if (stats !== undefined) return /^[./]+$/.test(argument) ? 'subject' : 'file'
  if (COMMAND.test(argument)) return 'subject'
  const names = ['swimbench', ...KNOWN.map(({ name }) => name)]
  const closestName = closest(argument, names)
  refuse(
    `${JSON.stringify(argument)} is not an implementation, an address or a file`,
    closestName === undefined
      ? `Use ${names.join(', ')}, an adapter file, a command such as './mine --bind {address} --join {seeds}', an address such as :9000, or the path of a saved file.`
      : `Did you mean ${closestName}?`,
  )
}

async function startsLikeProgram(path: string): Promise<boolean> {
  return (await isBinaryExecutable(path)) || (await magicOf(path)).startsWith('#!/')
}

/** Without an argument, `--pid` or `--join`, the request is for the default subject. */
export async function requestFrom(
  kind: ArgumentKind,
  argument: string | undefined,
  values: Partial<Pick<CaptureValues, 'pid' | 'join' | 'quiet'>>,
): Promise<TargetRequest> {
  const { pid, join, quiet } = values
  if (kind !== 'subject' && (argument ?? pid ?? join) !== undefined)
    return { address: argument, pid }
  const { resolveSubject } = await import('../../subjects/default-subject.ts')
  const note = (text: string): void => void (quiet || process.stderr.write(`${text}\n`))
  const { spec, folder, cluster } = await resolveSubject(argument, values, note)
  if (spec === undefined) return { address: undefined, pid }
  const { nodes, basePort, probe } = directOptions
  const placing = readOptions({ nodes, basePort, probe, network: localNetwork }, cluster)
  return { subject: spec, pid, ...(folder && { folder }), ...placing }
}

export function captureOptionsFrom(
  {
    duration,
    join = [],
    keyFile,
    out,
  }: Pick<CaptureValues, 'duration' | 'join' | 'keyFile' | 'out'>,
  signal: AbortSignal,
  durationMsMax = Number.POSITIVE_INFINITY,
): CaptureOptions & Pick<TargetOrClusterOptions, 'join' | 'keyFile'> {
  if (duration <= 0 || duration > durationMsMax) {
    const upperLimitText = Number.isFinite(durationMsMax)
      ? ` and at most ${writeDuration(durationMsMax)}`
      : ''
    refuse(`--duration must be above zero${upperLimitText}`)
  }
  return { join, keyFile, durationMs: duration, ...foldersOf(out), signal }
}

/** `example` is the command with an address, for the error message. */
export function targetOrClusterFrom(
  values: Pick<CaptureValues, 'join' | 'keyFile' | 'probeInterval'> &
    Partial<Values<typeof updateOptions>> & {
      readonly nodes: number | undefined
      readonly peers?: number | undefined
    },
  request: TargetRequest,
  example: string,
): Pick<TargetOrClusterOptions, 'request' | 'nodes' | 'peers' | 'probeIntervalMs' | 'updates'> {
  const { join, keyFile, nodes, probeInterval } = values
  const [flag] =
    Object.entries({ pid: request.pid, join, 'key-file': keyFile }).find(
      ([, value]) => value !== undefined,
    ) ?? []
  if (request.subject !== undefined && flag !== undefined) {
    refuse(
      `--${flag} does not apply to an implementation, which gets a new cluster`,
      `Omit --${flag}, or pass an address instead of the implementation.`,
    )
  }
  if (request.address === undefined && request.pid === undefined && join !== undefined) {
    refuse(
      '--join needs an address for the new agent',
      `For example: swimbench ${example} --join 127.0.0.1:9000`,
    )
  }
  const updates = updatesFrom(values)
  return {
    request,
    nodes: nodes ?? request.nodes,
    probeIntervalMs: probeInterval,
    ...(updates && { updates }),
    ...(values.peers && { peers: values.peers }),
  }
}
