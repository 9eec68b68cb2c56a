/** What all commands that make captures have to be told: which process, for how long, and where to write. */

import { createReadStream, existsSync, statSync } from 'node:fs'
import { text } from 'node:stream/consumers'
import { Args, Flags } from '@oclif/core'
import type { CaptureOptions } from '../../inspect/capture/record-capture.ts'
import type { TargetRequest } from '../../inspect/target/target.ts'
import type { TargetOrClusterOptions } from '../../inspect/target/target-or-cluster.ts'
import { closest } from '../../machine/closest.ts'
import { writeDuration } from '../../machine/duration.ts'
import { UserError } from '../../machine/errors.ts'
import { foldersOf } from '../../records/store/out-folders.ts'
import { durationFlag, keyFileFlag, outFlag } from './shared-flags.ts'

export const TARGET_HELP =
  "An implementation to start (a name that doctor lists, NAME@version, an adapter file, or a command such as './mine --bind {address} --join {seeds}'), the address of a running process (:9000, 127.0.0.1:9000 or [::1]:9000), or a saved file (- for standard input). If the address is free or omitted, swimbench starts its built-in agent."

export const targetArgs = {
  address: Args.string({
    description: TARGET_HELP,
    ignoreStdin: true,
  }),
}

/** Each command takes those that it needs, in the order of its help. */
export const captureFlags = {
  duration: durationFlag({
    char: 'd',
    summary: 'Duration of the capture.',
    default: 10_000,
    defaultHelp: async () => '10s',
  }),
  pid: Flags.integer({
    summary: 'Process id to attach to. Required if several processes share the address.',
    min: 1,
    helpValue: '<n>',
  }),
  join: Flags.string({
    summary:
      'Join an existing cluster through this member instead of starting peers. Repeatable. The key of your local swimbench cluster is found automatically.',
    multiple: true,
    multipleNonGreedy: true,
    helpValue: '<address>',
  }),
  'key-file': keyFileFlag,
  control: Flags.boolean({
    summary: 'Measure the process without the tool first, to report the overhead.',
    default: true,
    allowNo: true,
  }),
  open: Flags.boolean({ summary: 'Open the report in the browser.' }),
  out: outFlag,
}

/** For the cluster that is started unless a running process is named. */
export const busyClusterFlags = {
  nodes: Flags.integer({
    char: 'n',
    summary: 'Number of members to start, including the inspected one.',
    default: 4,
    min: 1,
    max: 200,
    helpValue: '<n>',
  }),
  'probe-interval': durationFlag({
    summary:
      'Probe interval of the members that are started; a longer one gives fewer samples. Default: 10ms for flamegraph and clinic (built-in agent: 2ms), 100ms or 200ms for trace-syscalls and perf-stat (built-in agent: 10ms), 1s with --join.',
  }),
}

const FILE_FLAGS = new Set(['json', 'full', 'open', 'out'])
const ADDRESS = /^\d+$|^\S*:\d+$/
const COMMAND = /[\s{]/
const ADAPTER_FILE = /\.[cm]?[jt]s$/
const EXECUTABLE_BITS = 0o111
const NAME = /^[a-z]+$/

type Token = { readonly type: string; readonly flag?: string }

/** What the argument of a capture command names. `tokens` is the parsed command line. */
export async function captureArgumentFrom(
  argument: string | undefined,
  flags: { readonly pid?: number | undefined },
  tokens: readonly Token[],
): Promise<{ readonly file: string } | { readonly request: TargetRequest }> {
  const kind = argument === undefined ? 'address' : await kindOfArgument(argument)
  if (argument === undefined || kind !== 'file') {
    return { request: requestFrom(kind, argument, flags) }
  }
  const liveOnly = tokens.find(({ flag }) => flag !== undefined && !FILE_FLAGS.has(flag))
  if (liveOnly === undefined) return { file: argument }
  throw new UserError(`--${liveOnly.flag} applies only to live captures`, {
    suggestion: 'Omit the flag, or pass an implementation or an address instead of a file.',
    exitCode: 2,
  })
}

export type ArgumentKind = 'file' | 'address' | 'subject'

/** An existing file is saved output, unless it is an adapter or a program. */
export async function kindOfArgument(argument: string): Promise<ArgumentKind> {
  const found = existsSync(argument) ? statSync(argument) : undefined
  const isFile = found !== undefined && !found.isDirectory()
  const isProgram = isFile && (ADAPTER_FILE.test(argument) || (found.mode & EXECUTABLE_BITS) !== 0)
  const isSaved = isFile && !isProgram
  if (argument === '-' || (isSaved && !NAME.test(argument))) return 'file'
  if (!isFile && ADDRESS.test(argument)) return 'address'
  const { implementationNamed, KNOWN } = await import('../../subjects/registry.ts')
  if (implementationNamed(argument) !== undefined) {
    if (!isSaved) return 'subject'
    process.stderr.write(
      `Reading the file ./${argument}. To start the implementation of that name, move the file or use another folder.\n`,
    )
  }
  // Opening such a subject explains which placeholders the command lacks.
  if (isProgram && found.isFile() && (await startsLikeProgram(argument))) return 'subject'
  if (found !== undefined) return 'file'
  if (COMMAND.test(argument)) return 'subject'
  const names = ['swimbench', ...KNOWN.map(({ name }) => name)]
  const near = closest(argument, names)
  throw new UserError(
    `${JSON.stringify(argument)} is not an implementation, an address or a file`,
    {
      suggestion:
        near === undefined
          ? `Use ${names.join(', ')}, an adapter file, a command such as './mine --bind {address} --join {seeds}', an address such as :9000, or the path of a saved file.`
          : `Did you mean ${near}?`,
      exitCode: 2,
    },
  )
}

async function startsLikeProgram(path: string): Promise<boolean> {
  const head = await text(createReadStream(path, { end: 3 })).catch(() => '')
  return head === '\x7fELF' || head.startsWith('#!/')
}

export function requestFrom(
  kind: ArgumentKind,
  argument: string | undefined,
  { pid }: { readonly pid?: number | undefined },
): TargetRequest {
  return kind === 'subject' ? { subject: argument, pid } : { address: argument, pid }
}

type CaptureFlags = {
  readonly duration: number
  readonly join?: readonly string[] | undefined
  readonly 'key-file'?: string | undefined
  readonly out: string
}
type BusyClusterFlags = Pick<CaptureFlags, 'join' | 'key-file'> & {
  readonly nodes?: number | undefined
  readonly 'probe-interval'?: number | undefined
}

export function captureOptionsFrom(
  flags: CaptureFlags,
  signal: AbortSignal,
  durationMsMax = Number.POSITIVE_INFINITY,
): CaptureOptions & Pick<TargetOrClusterOptions, 'join' | 'keyFile'> {
  const { duration, join = [], out } = flags
  if (duration <= 0 || duration > durationMsMax) {
    const most = Number.isFinite(durationMsMax)
      ? ` and at most ${writeDuration(durationMsMax)}`
      : ''
    throw new UserError(`--duration must be above zero${most}`, { exitCode: 2 })
  }
  return { join, keyFile: flags['key-file'], durationMs: duration, ...foldersOf(out), signal }
}

/** `example`: how the command is told an address. */
export function targetOrClusterFrom(
  flags: BusyClusterFlags,
  request: TargetRequest,
  example: string,
): Pick<TargetOrClusterOptions, 'request' | 'nodes' | 'probeIntervalMs'> {
  if (request.subject !== undefined) refuseWithSubject({ ...flags, pid: request.pid })
  const isCluster = request.address === undefined && request.pid === undefined
  if (isCluster && flags.join !== undefined) {
    throw new UserError('--join needs an address for the new agent', {
      suggestion: `For example: swimbench ${example} --join 127.0.0.1:9000`,
      exitCode: 2,
    })
  }
  return { request, nodes: flags.nodes, probeIntervalMs: flags['probe-interval'] }
}

function refuseWithSubject(flags: BusyClusterFlags & Pick<TargetRequest, 'pid'>): void {
  const flag = (['pid', 'join', 'key-file'] as const).find((name) => flags[name] !== undefined)
  if (flag === undefined) return
  throw new UserError(`--${flag} does not apply to an implementation, which gets a new cluster`, {
    suggestion: `Omit --${flag}, or pass an address instead of the implementation.`,
    exitCode: 2,
  })
}
