/** Node options for an agent process. V8 reads them at start-up, so the parent process must pass them. */

/**
 * An agent that probes about once a second allocates little, and its hot path is optimized during the warm-up.
 * To check: remove a flag, then `node test/benchmarks/start-up.ts OTHER_CHECKOUT`.
 */
const SMALL_FOOTPRINT = [
  // Start-up would otherwise grow the young generation of both threads for good.
  '--max-semi-space-size=1',
  // A collection of so little would only wait for its helper thread, which may not get a CPU for milliseconds.
  '--no-parallel-scavenge',
  // A collection that decides to pretenure discards compiled code.
  '--no-allocation-site-pretenuring',
  // Each compiler thread keeps its own malloc arena.
  '--v8-pool-size=1',
  // Avoids a second mapping of V8's built-in code.
  '--no-short-builtin-calls',
  // The snapshot holds compiled code for all of Node's modules. Starting without it takes more CPU time.
  '--no-node-snapshot',
]
/**
 * Maglev alone optimizes the probe path within the warm-up, and compiling synchronously keeps only one job in memory.
 * Without Maglev, RTT is a fifth higher. TurboFan would lower the median RTT by a tenth, but costs 4 to 6 MiB,
 * and its compilations stall the protocol thread for up to 16 ms.
 */
const MAGLEV_ONLY = ['--no-sparkplug', '--no-turbofan', '--no-concurrent-recompilation']
/** At high probe rates those flags cost too much CPU time. */
const SMALL_FOOTPRINT_INTERVAL_MS_MIN = 500

/**
 * When many agents in one process join, V8 grows its heap for the garbage and never shrinks it.
 * To check: `npm run bench -- rtt --part many`, with and without the flag.
 */
const MANY_AGENTS = ['--max-semi-space-size=8']

export function agentNodeFlags(agents: number, probeIntervalMs: number): readonly string[] {
  if (agents > 1) return MANY_AGENTS
  if (probeIntervalMs < SMALL_FOOTPRINT_INTERVAL_MS_MIN) return []
  return [...SMALL_FOOTPRINT, ...MAGLEV_ONLY]
}
