/** Attaches `perf stat` to a process, which is neither stopped nor slowed down by it. */

import { attachCommand } from '../machine/tools/attached-command.ts'
import { hasEvents, INSTALL_PERF } from '../machine/tools/perf.ts'
import type { Attachment, AttachOptions } from '../machine/tools/tool.ts'

/** Software events, which every machine has, then hardware events, which few virtual machines have. */
const EVENTS = [
  'task-clock',
  'context-switches',
  'cpu-migrations',
  'page-faults',
  'minor-faults',
  'major-faults',
  'cycles',
  'instructions',
  'branches',
  'branch-misses',
  'cache-references',
  'cache-misses',
]

/** The limit for per-thread counts: perf opens a file descriptor per event and thread, and descriptors are limited. */
export const THREADS_MAX = 64

/** Counts until it is stopped, and then writes `capturePath`, with counts per thread or in total. */
export function attachPerfStat(
  options: AttachOptions & { readonly isPerThread: boolean; readonly events?: readonly string[] },
): Promise<Attachment> {
  const { pids, capturePath, isPerThread, events = EVENTS } = options
  return attachCommand(
    {
      file: 'perf',
      args: [
        'stat',
        ...['-x', ',', '-o', capturePath, '-e', events.join(',')],
        ...(isPerThread ? ['--per-thread'] : []),
        ...['-p', pids.join(',')],
      ],
      // In some locales perf would write numbers with a decimal comma.
      environment: { LC_ALL: 'C' },
      install: INSTALL_PERF,
      isWatching: hasEvents,
      suggestion: 'perf can count only processes of the same user, unless it has privileges.',
    },
    options,
  )
}
