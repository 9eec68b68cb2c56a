/** Sends the spans and metrics stored with a run to an OTLP collector. Each stored line is one export request. */

import { join } from 'node:path'
import {
  type Environment,
  otlpVariable,
  SIGNALS,
  type Signal,
  setting,
} from '../../agent/telemetry/environment.ts'
import { type Destination, destinationOf } from '../../agent/telemetry/otlp/destination.ts'
import { requestSender } from '../../agent/telemetry/otlp/request-sender.ts'
import { plural } from '../../analysis/formatting/format.ts'
import { systemCode, UserError } from '../machine/errors.ts'
import { linesIn } from '../machine/files/read.ts'
import { jsonObject } from '../machine/json-object.ts'
import { refuse } from '../machine/option.ts'

const STORED = {
  traces: { file: 'spans.jsonl', field: 'resourceSpans', item: 'span' },
  metrics: { file: 'metrics.jsonl', field: 'resourceMetrics', item: 'data point' },
} as const
const CONNECTION_ADVICE =
  "Pass the collector's base URL, such as http://127.0.0.1:4318, and not that of its web UI (Jaeger's is on port 16686). For gRPC (port 4317) set OTEL_EXPORTER_OTLP_PROTOCOL=grpc; for authentication set OTEL_EXPORTER_OTLP_HEADERS; for a private CA set OTEL_EXPORTER_OTLP_CERTIFICATE."

export type SentTelemetry = {
  /** The number of requests the collector accepted, fully or in part. */
  readonly requests: number
  /** The collector's address without credentials; undefined if exporting is turned off. */
  readonly collector: string | undefined
  /** The collector took the spans and has no endpoint for metrics, which is normal for a tracing backend. */
  readonly isTracesOnly: boolean
  readonly warnings: readonly string[]
}

/** Returns the requests to send in place of a stored one. */
export type CompleteTraces = (request: object) => readonly object[]

type Progress = { requests: number; isTracesOnly: boolean; readonly warnings: string[] }

/** `folder` holds the run's captures. `url` replaces the endpoint variables; the other `OTEL_*` variables apply. */
export async function sendTelemetry(
  folder: string,
  url: string,
  environment: Environment = process.env,
  complete: CompleteTraces = (request) => [request],
): Promise<SentTelemetry> {
  const destinations = destinationsFor(url, environment)
  if (destinations.length === 0) {
    const warning = 'nothing was sent: OTEL_SDK_DISABLED or OTEL_*_EXPORTER turns OTLP export off'
    return { requests: 0, collector: undefined, isTracesOnly: false, warnings: [warning] }
  }
  const progress: Progress = { requests: 0, isTracesOnly: false, warnings: [] }
  const { warnings } = progress
  for (const destination of destinations) {
    await sendSignal(
      storedRequests(folder, destination.signal, complete, warnings),
      destination,
      progress,
    )
  }
  if (progress.requests > 0) return { ...progress, collector: destinations[0]?.label }
  throw new UserError([`${folder} has no spans or metrics to send`, ...warnings].join('; '), {
    suggestion:
      'A run stores them unless it uses --no-spans or OTEL_EXPORTER_OTLP_ENDPOINT is set.',
  })
}

function destinationsFor(url: string, environment: Environment): Destination[] {
  const refuseUrl = (problem: string): never => refuse(problem, CONNECTION_ADVICE)
  if (url.trim() === '') refuseUrl('--otlp needs a URL')
  const settings = {
    ...environment,
    [otlpVariable('ENDPOINT')]: url.replace(/(?<=\/)v1\/traces\/?(?=\?|$)/, ''),
    [otlpVariable('ENDPOINT', 'traces')]: undefined,
    [otlpVariable('ENDPOINT', 'metrics')]: undefined,
    // JSON is the stored format and this command's released default.
    [otlpVariable('PROTOCOL')]: setting(environment, otlpVariable('PROTOCOL')) ?? 'http/json',
  }
  return SIGNALS.flatMap((signal) => destinationOf(settings, signal, refuseUrl) ?? [])
}

async function sendSignal(
  requests: AsyncIterable<object>,
  destination: Destination,
  progress: Progress,
): Promise<void> {
  // Once spans have arrived, the URL is right and a missing metrics endpoint is not an error.
  const isOptional = progress.requests > 0
  const sender = requestSender(destination)
  let rejected = 0
  let rejection: string | undefined
  try {
    for await (const request of requests) {
      const delivery = await sender.send(request)
      if (delivery.outcome === 'unsupported' && isOptional) {
        progress.isTracesOnly = true
        break
      }
      if (delivery.outcome === 'partial') {
        rejected += delivery.rejected
        rejection ??= delivery.problem
      } else if (delivery.outcome !== 'accepted') {
        throw new UserError(delivery.problem, { suggestion: CONNECTION_ADVICE })
      }
      progress.requests += 1
    }
  } finally {
    await sender.close()
  }
  if (rejected > 0)
    progress.warnings.push(
      `${rejection} (${plural(rejected, STORED[destination.signal].item)} rejected)`,
    )
}

async function* storedRequests(
  folder: string,
  signal: Signal,
  complete: CompleteTraces,
  warnings: string[],
): AsyncGenerator<object> {
  const { file, field } = STORED[signal]
  const path = join(folder, file)
  let damaged = 0
  try {
    for await (const line of linesIn(path)) {
      if (line.trim() === '') continue
      const request = parseRequest(line.trim(), field)
      if (request === undefined) damaged += 1
      else if (signal === 'traces') yield* complete(request)
      else yield request
    }
  } catch (error) {
    if (systemCode(error) !== 'ENOENT') throw error
  }
  if (damaged > 0) warnings.push(`skipped ${plural(damaged, 'damaged line')} in ${path}`)
}

function parseRequest(line: string, field: string): object | undefined {
  const request = jsonObject(line)
  return Array.isArray(request?.[field]) ? request : undefined
}
