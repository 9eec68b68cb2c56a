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
  "Pass the collector's base URL, such as http://127.0.0.1:4318. For gRPC (port 4317) set OTEL_EXPORTER_OTLP_PROTOCOL=grpc; for authentication set OTEL_EXPORTER_OTLP_HEADERS; for a private CA set OTEL_EXPORTER_OTLP_CERTIFICATE."

export type SentTelemetry = {
  /** The number of requests the collector accepted, fully or in part. */
  readonly requests: number
  /** The collector's address without credentials; undefined if exporting is turned off. */
  readonly collector: string | undefined
  readonly warnings: readonly string[]
}

/** `folder` holds the run's captures. `url` replaces the endpoint variables; the other `OTEL_*` variables apply. */
export async function sendTelemetry(
  folder: string,
  url: string,
  environment: Environment = process.env,
): Promise<SentTelemetry> {
  const destinations = destinationsFor(url, environment)
  if (destinations.length === 0) {
    const warning = 'nothing was sent: OTEL_SDK_DISABLED or OTEL_*_EXPORTER turns OTLP export off'
    return { requests: 0, collector: undefined, warnings: [warning] }
  }
  const warnings: string[] = []
  let requests = 0
  for (const destination of destinations) {
    // Once spans have arrived, the URL is right and a missing metrics endpoint is not an error.
    requests += await sendSignal(folder, destination, { isOptional: requests > 0, warnings })
  }
  if (requests > 0) return { requests, collector: destinations[0]?.label, warnings }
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

/** Returns the number of accepted requests. */
async function sendSignal(
  folder: string,
  destination: Destination,
  { isOptional, warnings }: { readonly isOptional: boolean; readonly warnings: string[] },
): Promise<number> {
  const { signal, label } = destination
  const sender = requestSender(destination)
  let requests = 0
  let rejected = 0
  let rejection: string | undefined
  try {
    for await (const request of storedRequests(folder, signal, warnings)) {
      const delivery = await sender.send(request)
      if (delivery.outcome === 'unsupported' && isOptional) {
        warnings.push(`${signal} were skipped: the collector at ${label} accepts only traces`)
        break
      }
      if (delivery.outcome === 'partial') {
        rejected += delivery.rejected
        rejection ??= delivery.problem
      } else if (delivery.outcome !== 'accepted') {
        throw new UserError(delivery.problem, { suggestion: CONNECTION_ADVICE })
      }
      requests += 1
    }
  } finally {
    await sender.close()
  }
  if (rejected > 0)
    warnings.push(`${rejection} (${plural(rejected, STORED[signal].item)} rejected)`)
  return requests
}

async function* storedRequests(
  folder: string,
  signal: Signal,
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
