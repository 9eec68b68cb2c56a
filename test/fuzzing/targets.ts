/** The fuzz targets: every decoder and parser of external input. */
import type { Target } from './target.ts'
import { agentLine, datagram, memberlist, otlp, state } from './targets/agents.ts'
import { bpftrace, perfTrace, strace } from './targets/captures.ts'
import { crashReports, memberErrors } from './targets/crashes.ts'
import { list, log } from './targets/logs.ts'
import { httpFraming, memberlistStream, packetPipeline } from './targets/packets.ts'
import {
  callgrind,
  cpuProfile,
  folded,
  goroutines,
  jvmStacks,
  memoryTree,
  perfScript,
  perfStat,
  pprof,
  profLog,
} from './targets/profiles.ts'
import {
  bisection,
  captureRecord,
  comparison,
  probeTable,
  runRecord,
  samples,
  swimRs,
  viewTable,
} from './targets/records.ts'
import { secrets } from './targets/secrets.ts'
import { packetFile } from './targets/stories.ts'
import { jfrSamples, pySpyTrace } from './targets/timed-samples.ts'

export const TARGETS = {
  datagram,
  state,
  memberlist,
  'memberlist-stream': memberlistStream,
  'http-framing': httpFraming,
  'agent-line': agentLine,
  otlp,
  strace,
  'perf-trace': perfTrace,
  bpftrace,
  'perf-script': perfScript,
  'perf-stat': perfStat,
  folded,
  callgrind,
  'cpu-profile': cpuProfile,
  'prof-log': profLog,
  goroutines,
  pprof,
  'jvm-stacks': jvmStacks,
  'jfr-samples': jfrSamples,
  'py-spy-trace': pySpyTrace,
  'memory-tree': memoryTree,
  'run-record': runRecord,
  'capture-record': captureRecord,
  comparison,
  bisection,
  'probe-table': probeTable,
  'view-table': viewTable,
  'swim-rs': swimRs,
  samples,
  log,
  list,
  secrets,
  'crash-report': crashReports,
  'member-errors': memberErrors,
  'packet-file': packetFile,
  'packet-pipeline': packetPipeline,
} satisfies Readonly<Record<string, Target>>

export type TargetName = keyof typeof TARGETS
