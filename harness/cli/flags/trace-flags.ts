/** The arguments and flags of `trace-syscalls`, and what they mean together: it reads captures, too. */
import { existsSync } from 'node:fs'
import { Args, Flags, type Interfaces } from '@oclif/core'
import type { TargetRequest } from '../../inspect/target/target.ts'
import type { ToolChoice } from '../../inspect/tracing/choose-tool.ts'
import type { TraceOptions } from '../../inspect/tracing/record-trace.ts'
import { closest } from '../../machine/closest.ts'
import { UserError } from '../../machine/errors.ts'
import { type CallFilter, NETWORK_CALLS } from '../../machine/tools/call-filter.ts'
import { KNOWN_CALLS } from '../../machine/tools/syscall-names.ts'
import {
  busyClusterFlags,
  captureFlags,
  captureOptionsFrom,
  targetOrClusterFrom,
} from './capture-flags.ts'

const { duration, pid, join, control, open, out } = captureFlags
const TOOL_CHOICES: readonly ToolChoice[] = ['auto', 'bpftrace', 'perf', 'strace']
/** Captures grow by megabytes a second. */
const DURATION_MS_MAX = 3_600_000

/** What only watching needs, and what only files need. */
const LIVE_ONLY = [
  'tool',
  'duration',
  'filter',
  'pid',
  'join',
  'key-file',
  'control',
  'nodes',
  'probe-interval',
]
const FILES_ONLY = ['html', 'run']

export const traceArgs = {
  subject: Args.string({
    description:
      'Where the process is bound: :9000, 127.0.0.1:9000 or [::1]:9000. Where nothing is, an agent of ours is started for the time of the capture. Or files of one capture; - is standard input.',
    multiple: true,
    ignoreStdin: true,
  }),
}

export const traceFlags = {
  tool: Flags.option({
    char: 't',
    summary: 'What watches the process.',
    description:
      'bpftrace: what calls were made and the first 160 bytes of datagrams, at little cost; needs root. perf: calls without their datagrams, to the microsecond; needs root. strace: everything, but it stops the process twice for every call. auto: the first of these that works here. All follow new threads, perf and strace children too.',
    options: TOOL_CHOICES,
    default: 'auto' as ToolChoice,
  })(),
  duration,
  filter: Flags.string({
    summary: 'Which calls: network, all, or names with commas between.',
    description: `network: ${[...NETWORK_CALLS].join(', ')}.`,
    default: 'network',
    helpValue: '<calls>',
  }),
  pid,
  join,
  'key-file': captureFlags['key-file'],
  ...busyClusterFlags,
  control,
  html: Flags.string({
    summary: 'Of files: write the report to this page, too.',
    helpValue: '<file>',
  }),
  run: Flags.string({
    summary: 'Of files: the run that was captured; its agents say what round trips took.',
    helpValue: '<run>',
  }),
  open,
  out,
}

export type TraceSubject =
  | { readonly files: readonly string[] }
  | { readonly address: string | undefined }

/** What to look at. Flags that mean nothing to it are refused; `given` are those of the command line. */
export function traceSubjectFrom(
  words: readonly string[],
  flags: { readonly open: boolean; readonly html?: string | undefined },
  given: readonly string[],
): TraceSubject {
  const [first, ...others] = words
  const isFile = first === '-' || others.length > 0 || (first !== undefined && existsSync(first))
  const needless = given.find((name) => (isFile ? LIVE_ONLY : FILES_ONLY).includes(name))
  if (isFile) {
    if (needless !== undefined) throw refused(`--${needless} is for watching a process`, FILE_GIVEN)
    if (flags.open && flags.html === undefined) {
      throw refused('--open needs --html FILE', 'A file has no page of its own.')
    }
    return { files: words }
  }
  if (needless !== undefined) {
    throw refused(
      `--${needless} is for files that a tool wrote`,
      'Name them instead of an address.',
    )
  }
  if (first === undefined || /^\d+$|:\d+$/.test(first)) return { address: first }
  throw refused(
    `${JSON.stringify(first)} is no address and no file`,
    'Write :9000, 127.0.0.1:9000 or [::1]:9000, or the path of a file that strace wrote.',
  )
}

const FILE_GIVEN = 'What a file holds was watched already: leave the flag out, or name an address.'

function refused(message: string, suggestion: string): UserError {
  return new UserError(message, { suggestion, exitCode: 2 })
}

export function traceOptionsFrom(
  flags: Interfaces.InferredFlags<typeof traceFlags>,
  request: TargetRequest,
  signal: AbortSignal,
): TraceOptions {
  return {
    ...targetOrClusterFrom(flags, request, 'trace-syscalls :9010'),
    tool: flags.tool,
    calls: callFilterFrom(flags.filter),
    filterText: flags.filter,
    hasControl: flags.control,
    ...captureOptionsFrom(flags, signal, DURATION_MS_MAX),
  }
}

export function callFilterFrom(text: string): CallFilter {
  if (text === 'all') return undefined
  if (text === 'network') return NETWORK_CALLS
  const names = text.split(',').map((name) => name.trim())
  for (const name of names) if (!KNOWN_CALLS.has(name)) throw unknownCall(name)
  return new Set(names)
}

function unknownCall(name: string): UserError {
  const near = closest(name, ['network', 'all', ...KNOWN_CALLS])
  const meant = near === undefined ? '' : ` Did you mean ${near}?`
  return new UserError(`--filter: there is no system call ${JSON.stringify(name)}`, {
    suggestion: `Write network, all, or names as in --filter sendto,recvmmsg.${meant}`,
    exitCode: 2,
  })
}
