/** The kinds of finding about a capture of system calls, counters or stacks. A capture makes no claim, so it has no ✓ to deny. */
import { ofMachine, ofSubject, ofSwimbench, ofUser } from './declaration.ts'

// biome-ignore format: one kind per line
export const CAPTURE_KINDS = {
  'capture-incomplete': ofSwimbench('A tool reported a problem', undefined, { storedAs: ['perf', 'thread-unread', 'samples-lost', 'lost-calls'] }),
  'capture-unrecognized': ofUser('Parts of a file could not be read', undefined, {
    storedAs: ['unrecognized-lines', 'not-a-capture', 'empty-file', 'damaged-archive', 'rows-missing', 'undecoded', 'out-of-order', 'mixed-runs'],
  }),
  'figures-unknown': ofUser('The capture lacks what some figures need', undefined, {
    storedAs: ['no-calls', 'no-times', 'no-durations', 'no-p99', 'no-datagrams', 'no-duration', 'no-probe-cycles', 'no-reported-rtts', 'summary-only', 'unanswered-pings', 'left-out'],
  }),
  'few-samples': ofUser('The capture is too short for precise figures', undefined, { storedAs: ['few-probe-cycles', 'few-rounds', 'cycles-reckoned'] }),
  'symbols-missing': ofSubject('Functions have no names, or stacks are cut', undefined, { storedAs: ['stripped', 'stacks-cut', '*-unnamed'] }),
  'partly-observed': ofSwimbench('The tool saw only some threads, allocations or CPU time', undefined, {
    storedAs: ['one-thread', 'thread-ended', 'user-space-only', 'kernel-unseen', 'own-allocator', 'sampled-late', 'allocations-after-scenario'],
  }),
  'not-steady': ofSubject('The member or its cluster was not in its usual state', undefined, {
    storedAs: ['alone', 'jit-compiling', 'peers-exited', 'target-ended', 'member-doubted', 'member-polled', 'updates-not-carried', 'fault-skipped'],
  }),
  'sizes-withheld': ofSwimbench("A memory profile disagrees with the runtime's own total"),
  'slow-tool': ofMachine('The tool slows the process down', undefined, { storedAs: ['tracer-fallback'] }),
  'inspector-open': ofSwimbench('The inspector of a Node process is still open'),
}
