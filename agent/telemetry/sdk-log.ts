/** The SDK's diagnostic log, enabled by `OTEL_LOG_LEVEL`. Runs store it, so credentials are removed. */

import { format } from 'node:util'
import { DiagLogLevel, diag } from '@opentelemetry/api'
import { diagLogLevelFromString } from '@opentelemetry/core'
import { type Environment, SIGNALS, setting } from './environment.ts'
import { destinationOf } from './otlp/destination.ts'
import { redact } from './otlp/redact.ts'

/** Replaces the SDK's own logger, which would write to stdout among the agent's JSON lines. */
export function logToStderr(environment: Environment): void {
  const level = setting(environment, 'OTEL_LOG_LEVEL')
  if (level === undefined) return
  // Invalid settings are reported where the exporters are created.
  const destinations = SIGNALS.flatMap(
    (signal) => destinationOf(environment, signal, () => {}) ?? [],
  )
  const log = (...words: unknown[]): void =>
    console.error(destinations.reduce(redact, format(...words)))
  diag.setLogger(
    { error: log, warn: log, info: log, debug: log, verbose: log },
    { logLevel: diagLogLevelFromString(level) ?? DiagLogLevel.INFO, suppressOverrideMessage: true },
  )
}
