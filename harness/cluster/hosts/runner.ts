/**
 * The process on each remote host. It serves the harness's calls and relays the members' output. If the stream from
 * the harness closes or stays silent for too long, it kills everything that it started, and exits.
 */
import { createInterface } from 'node:readline'
import { messageOf, UserError } from '../../machine/errors.ts'
import { jsonObject } from '../../machine/json-object.ts'
import { HostServiceHandler } from './host-services.ts'
import { type Call, GREETING } from './messages.ts'
import { Outbox } from './outbox.ts'

/** The runner exits after this long without input. Even a busy harness requests the time twice a second. */
const SILENCE_MS_MAX = 20_000

const HEARTBEAT_MS = 500

const outbox = new Outbox(process.stdout)
const services = new HostServiceHandler(outbox)
const silenceTimer = setTimeout(shutDown, SILENCE_MS_MAX)
process.stdout.on('error', shutDown)
process.stdout.write(`${GREETING}\n`)
setInterval(() => outbox.send({ isHere: true }), HEARTBEAT_MS)
const calls = createInterface({ input: process.stdin, terminal: false })
calls.on('close', shutDown)
process.stdin.on('data', () => silenceTimer.refresh())
calls.on('line', (line) => {
  const call = jsonObject<Call>(line)
  if (call === undefined) shutDown()
  else void answer(call)
})
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, shutDown)

async function answer({ call, service, parameters }: Call): Promise<void> {
  try {
    const serve = services[service] as (...parameters: unknown[]) => unknown
    const result = serve.apply(services, [...parameters])
    // A synchronous result is sent without awaiting, because any delay makes a clock reading less accurate.
    const value = result instanceof Promise ? await result : result
    outbox.send({ call, value: value ?? null })
  } catch (error) {
    const { suggestion } = error instanceof UserError ? error : {}
    outbox.send({ call, problem: messageOf(error), suggestion })
  }
}

function shutDown(): void {
  void services[Symbol.asyncDispose]().finally(() => process.exit())
}
