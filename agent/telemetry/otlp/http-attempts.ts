/**
 * Observes the outcome of each HTTP request to a collector. The exporter retries for ten seconds before it reports
 * anything, by which time a short run is over, and then omits the status code.
 */
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import type { ClientRequest, IncomingMessage } from 'node:http'

const CHANNELS = ['http.client.request.error', 'http.client.response.finish']

type Attempt = {
  readonly request: ClientRequest
  readonly error?: NodeJS.ErrnoException
  readonly response?: IncomingMessage
}

/**
 * Calls `listener` with the reason a request failed, or with undefined after a success. Returns a function that stops
 * the observation.
 */
export function observeHttpAttempts(
  url: string,
  listener: (failure: string | undefined) => void,
): () => void {
  const { host, pathname, search } = new URL(url)
  const observe = (message: unknown): void => {
    const { request, error, response } = message as Attempt
    if (request.getHeader('host') !== host || request.path !== pathname + search) return
    const status = response?.statusCode ?? 0
    // A host with several addresses fails with an AggregateError, which has a code but no message.
    if (error !== undefined) listener(error.message || error.code)
    else listener(status < 300 ? undefined : `HTTP ${status}`)
  }
  for (const channel of CHANNELS) subscribe(channel, observe)
  return () => {
    for (const channel of CHANNELS) unsubscribe(channel, observe)
  }
}
