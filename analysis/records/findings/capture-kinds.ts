/** The kinds of finding about a capture of system calls, counters or stacks. A capture makes no claim, so it has no ✓ to deny. */
import { LIMIT, ofMachine, ofSubject, ofSwimbench, ofUser, SCOPE } from './declaration.ts'

// biome-ignore format: one kind per line
export const CAPTURE_KINDS = {
  'capture-incomplete': ofSwimbench('A tool reported a problem', undefined, { storedAs: ['perf', 'thread-unread', 'samples-lost', 'lost-calls'] }),
  'capture-unrecognized': ofUser('Parts of a file could not be read', undefined, {
    storedAs: ['unrecognized-lines', 'not-a-capture', 'empty-file', 'damaged-archive', 'rows-missing', 'undecoded', 'out-of-order', 'mixed-runs'],
  }),
  'figures-unknown': ofUser('The capture lacks what some figures need', undefined, {
    storedAs: ['no-calls', 'no-times', 'no-durations', 'no-p99', 'no-duration', 'no-probe-cycles', 'no-reported-rtts', 'unanswered-pings', 'left-out'],
  }),
  'few-samples': ofUser('The capture is too short for precise figures', undefined, { storedAs: ['few-rounds'] }),
  'few-probe-cycles': ofUser('Figures per probe cycle rest on a small or estimated count', LIMIT, { storedAs: ['cycles-reckoned'] }),
  'symbols-missing': ofSubject('Functions have no names, or stacks are cut', undefined, { storedAs: ['stripped', 'stacks-cut', '*-unnamed'] }),
  'partly-observed': ofSwimbench('The tool missed a thread or an allocator', undefined, { storedAs: ['thread-ended', 'own-allocator'] }),
  'slow-tool': ofSwimbench('The figures include the cost of observing the process', SCOPE, { storedAs: ['member-polled'] }),
  'one-thread': ofSwimbench('The tool records only some threads, functions, allocations or details of calls', SCOPE, {
    storedAs: ['user-space-only', 'kernel-unseen', 'python-unnamed', 'gil-only', 'sampled-late', 'allocations-after-scenario', 'no-datagrams', 'summary-only'],
  }),
  'not-steady': ofSubject('The member or its cluster was not in its usual state', undefined, {
    storedAs: ['alone', 'jit-compiling', 'peers-exited', 'target-ended', 'member-doubted', 'updates-not-carried', 'fault-skipped'],
  }),
  'added-load': ofSwimbench('A running member was suspected or declared dead only after `flamegraph` had added members or replayed pings'),
  'sizes-withheld': ofSwimbench("A memory profile disagrees with the runtime's own total"),
  'tracer-fallback': ofMachine('The preferred tracer failed, so a slower one was used'),
  'inspector-open': ofSwimbench('The inspector of a Node process is still open'),
}
