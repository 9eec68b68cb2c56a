/** The options of `flamegraph`, and the capture that they describe. */

import type { TargetRequest } from '../../capture/target/target.ts'
import { updateOptions } from '../../cluster/workload/update-options.ts'
import { choice, duration, integer, toggle, type Values } from '../../machine/option.ts'
import type { BackendName } from '../../profiles/backend.ts'
import type { ProfileOptions } from '../../profiles/record-profile.ts'
import {
  captureOptions,
  captureOptionsFrom,
  faultOptions,
  targetOrClusterFrom,
} from './capture-flags.ts'

const { pid, join, keyFile, probeInterval, control, open, out } = captureOptions
const BACKEND_NAMES: readonly BackendName[] = [
  'inspector',
  'perf',
  '0x',
  'async-profiler',
  'py-spy',
]
/** The profile is kept in memory, both here and in the profiled process. */
const DURATION_MS_MAX = 600_000
const DURATION_MS = 10_000
/** The limits up to which a default capture grows to collect enough samples. They keep the command under 30 s. */
const GROWTH_LIMITS = { nodesMax: 64, durationMsMax: 13_000 } as const

export const profileOptions = {
  backend: choice(BACKEND_NAMES)(
    'Profiler (default: inspector for Node.js, async-profiler for a JVM that swimbench starts, otherwise perf).',
    {
      char: 'b',
      description:
        "inspector: wall-clock samples of the JavaScript in every thread of a Node.js process. perf: on-CPU and off-CPU samples of any process, including native and kernel code; JavaScript function names need --perf-basic-prof, which swimbench sets for agents it starts. 0x: starts a Node.js member under 0x, without inlining, and samples its main thread; also keeps 0x's own page. async-profiler: on-CPU samples of a JVM, including interpreted and inlined methods; downloaded with Maven on first use, and stays loaded in the JVM. py-spy: the Python functions of running threads; if it is installed, the default for a Python member whose functions perf cannot name.",
    },
  ),
  duration: duration('Duration of the capture (default: 10s, or up to 13s if samples are short).', {
    char: 'd',
  }),
  pid,
  join,
  keyFile,
  offCpu: toggle('Also record where threads block and for how long (needs --backend perf).'),
  memory: toggle(
    'Profile the memory of one member instead of time: live memory, and allocations.',
    {
      description:
        "Uses pprof for Go, V8's sampling heap profiler for Node.js, async-profiler for a JVM, and Valgrind for C, C++ and Rust. A Go program of your own needs an adapter that names its pprof endpoint. Only Node.js can be profiled at an address or --pid.",
    },
  ),
  frequency: integer(
    'Samples per second per thread (default: 997, or up to 49,999 for a mostly idle process; always 1000 with 0x). Higher rates add overhead.',
    { min: 1, max: 50_000 },
  ),
  nodes: integer('Number of members to start (default: 4, or up to 64 if they are mostly idle).', {
    char: 'n',
    min: 1,
    max: 200,
  }),
  peers: captureOptions.peers,
  probeInterval,
  ...updateOptions,
  ...faultOptions,
  control,
  open,
  out,
  quiet: captureOptions.quiet,
}

/** Options that the user has not set may be raised to collect enough samples. More members would change a workload. */
export function profileOptionsFrom(
  values: Values<typeof profileOptions>,
  request: TargetRequest,
  signal: AbortSignal,
): ProfileOptions {
  const { duration = DURATION_MS } = values
  return {
    backend: values.backend,
    frequencyHz: values.frequency,
    isOffCpu: values.offCpu === true,
    isMemory: values.memory === true,
    hasControl: values.control,
    ...((values.nodes ?? request.nodes) === undefined &&
      !values.updates &&
      !values.peers && { nodesMax: GROWTH_LIMITS.nodesMax }),
    ...(values.duration === undefined && { durationMsMax: GROWTH_LIMITS.durationMsMax }),
    ...captureOptionsFrom({ ...values, duration }, signal, DURATION_MS_MAX),
    ...targetOrClusterFrom(values, request, 'flamegraph :9010'),
  }
}
