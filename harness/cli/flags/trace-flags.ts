/** The arguments and options of `trace-syscalls`, which traces a process or reads saved traces. */

import { existsSync } from 'node:fs'
import { Args } from '@oclif/core'
import { KNOWN_CALLS } from '../../../analysis/syscalls/readers/syscall-names.ts'
import type { TargetRequest } from '../../capture/target/target.ts'
import { updateOptions } from '../../cluster/workload/update-options.ts'
import { closest } from '../../machine/closest.ts'
import { choice, refuse, text, type Values } from '../../machine/option.ts'
import { type CallFilter, callsOf, NETWORK_CALLS } from '../../machine/tools/call-filter.ts'
import { subjectIn } from '../../subjects/typed-commands.ts'
import type { ToolChoice } from '../../syscalls/choose-tool.ts'
import type { TraceOptions } from '../../syscalls/record-trace.ts'
import {
  type ArgumentKind,
  captureOptions,
  captureOptionsFrom,
  faultOptions,
  kindOfArgument,
  refuseLiveOptions,
  requestFrom,
  TARGET_HELP,
  targetOrClusterFrom,
} from './capture-flags.ts'

const { duration, pid, join, keyFile, nodes, probeInterval, control, open, out } = captureOptions
const TOOL_CHOICES: readonly ToolChoice[] = ['auto', 'bpftrace', 'perf', 'strace']
/** Captures grow by megabytes a second. */
const DURATION_MS_MAX = 3_600_000

const FILE_ONLY_OPTIONS = ['html', 'run']

export const traceArgs = {
  subject: Args.string({
    description: TARGET_HELP,
    multiple: true,
    ignoreStdin: true,
  }),
}

export const traceOptions = {
  tool: choice(TOOL_CHOICES)('Tracer to use.', {
    char: 't',
    description:
      'bpftrace: calls and the first 160 bytes of each datagram, with low overhead; needs root. perf: calls without datagram contents; needs root. strace: calls with all arguments, but stops the process twice per call. auto: the first of these that is available. All follow new threads; perf and strace also follow child processes.',
    default: 'auto',
  }),
  duration,
  filter: text(
    'Calls to trace: network, all, or a comma-separated list of names. Default: all, but network for the built-in agent if no subject is named.',
    { description: `network: ${[...NETWORK_CALLS].join(', ')}.`, placeholder: '<calls>' },
  ),
  pid,
  join,
  keyFile,
  nodes,
  peers: captureOptions.peers,
  probeInterval,
  ...updateOptions,
  ...faultOptions,
  control,
  html: text('With FILE: also write an HTML report to this path.', { placeholder: '<file>' }),
  run: text('With FILE: the run that was traced, to compare with the RTTs its agents reported.', {
    placeholder: '<run>',
  }),
  open,
  out,
  quiet: captureOptions.quiet,
}

export type TraceSubject =
  { readonly files: readonly string[] } | { readonly request: TargetRequest }

/** Returns the target or the files. Refuses any of the `given` options that do not apply to them. */
export async function traceSubjectFrom(
  words: readonly string[],
  values: Pick<Values<typeof traceOptions>, 'open' | 'html' | 'pid'>,
  given: readonly string[],
): Promise<TraceSubject> {
  // Several arguments are the files of one trace, or the commands of one cluster.
  const areFiles = words.length > 1 && words.some((word) => existsSync(word) || !/[\s{]/.test(word))
  const first = areFiles ? undefined : subjectIn(words)
  const kind = areFiles ? 'file' : first === undefined ? 'address' : await kindOfTrace(first)
  if (kind !== 'file') {
    const fileOnlyOption = given.find((name) => FILE_ONLY_OPTIONS.includes(name))
    if (fileOnlyOption === undefined) return { request: await requestFrom(kind, first, values) }
    refuse(`--${fileOnlyOption} applies only to saved traces`, 'Omit the flag, or pass a file.')
  }
  refuseLiveOptions(given, FILE_ONLY_OPTIONS)
  if (values.open && values.html === undefined) {
    refuse('--open needs --html FILE', 'For example: --html report.html --open')
  }
  return { files: words }
}

/** `strace -ff -o NAME` writes only NAME.PID files. */
async function kindOfTrace(word: string): Promise<ArgumentKind> {
  try {
    return await kindOfArgument(word)
  } catch (error) {
    const { perThreadFiles } = await import('../../syscalls/files/capture-files.ts')
    if (perThreadFiles(word).length > 0) return 'file'
    throw error
  }
}

export function traceOptionsFrom(
  values: Values<typeof traceOptions>,
  request: TargetRequest,
  signal: AbortSignal,
): TraceOptions {
  const filterText = values.filter ?? (request.subject === undefined ? 'network' : 'all')
  return {
    ...targetOrClusterFrom(values, request, 'trace-syscalls :9010'),
    tool: values.tool,
    calls: callFilterFrom(filterText),
    filterText,
    isFilterChosen: values.filter !== undefined,
    hasControl: values.control,
    ...captureOptionsFrom(values, signal, DURATION_MS_MAX),
  }
}

export function callFilterFrom(text: string): CallFilter {
  const calls = callsOf(text)
  const names = text === 'network' ? [] : [...(calls ?? [])]
  const unknown = names.find((name) => !KNOWN_CALLS.has(name))
  if (unknown === undefined) return calls
  const closestName = closest(unknown, ['network', 'all', ...KNOWN_CALLS])
  const hint = closestName === undefined ? '' : ` Did you mean ${closestName}?`
  refuse(
    `--filter: unknown system call ${JSON.stringify(unknown)}`,
    `Use network, all, or a list such as --filter sendto,recvmmsg.${hint}`,
  )
}
