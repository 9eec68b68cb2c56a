/** Decides whether a run's telemetry goes to its own receiver or to the user's collector. */
import {
  type Environment,
  hasEndpoint,
  isDisabled,
  otlpSetting,
  otlpVariable,
  SIGNALS,
  setting,
} from '../../../agent/telemetry/environment.ts'

/** A run stores its telemetry unless the user has named a collector for traces or turned everything off. */
export function usesReceiver(user: Environment): boolean {
  return !hasEndpoint(user, 'traces') && !SIGNALS.every((signal) => isDisabled(user, signal))
}

/**
 * Returns the variables that override the user's environment. A telemetry signal (traces or metrics) with its own
 * endpoint keeps the user's protocol and headers. Any other signal goes to the receiver without those headers, which
 * may hold credentials.
 */
export function receiverEnvironment(
  user: Environment,
  endpoint: string,
  tokenHeader: string,
): Record<string, string> {
  const variables = {
    [otlpVariable('ENDPOINT')]: endpoint,
    [otlpVariable('PROTOCOL')]: 'http/json',
    [otlpVariable('HEADERS')]: tokenHeader,
  }
  for (const signal of SIGNALS) {
    const [protocol, headers] = [otlpVariable('PROTOCOL', signal), otlpVariable('HEADERS', signal)]
    if (setting(user, otlpVariable('ENDPOINT', signal)) === undefined) {
      variables[protocol] = 'http/json'
      variables[headers] = tokenHeader
    } else {
      variables[protocol] = otlpSetting(user, 'PROTOCOL', signal) ?? 'http/protobuf'
      variables[headers] = [otlpVariable('HEADERS'), headers]
        .flatMap((name) => setting(user, name) ?? [])
        .join(',')
      // SDKs merge the general headers into every signal's, which would reveal the token.
      variables[otlpVariable('HEADERS')] = ''
    }
  }
  return variables
}
