/**
 * Diagnoses a running cluster from its packets. tcpdump does the capturing, so only it needs the privilege. The packets
 * are also saved for `explain`.
 */
import { join } from 'node:path'
import { LiveCapture } from '../../analysis/explain/captures/live-capture.ts'
import { type Diagnosis, diagnose } from '../../analysis/explain/diagnose.ts'
import { ObservationStore } from '../../analysis/explain/observation-store.ts'
import { createDecoders } from '../cluster/packets/decoders.ts'
import { startCommand } from '../machine/command.ts'
import { UserError } from '../machine/errors.ts'
import { makeFolder } from '../machine/files/write.ts'
import { onAbort } from '../machine/wait.ts'
import type { Spectator } from '../run/live/spectator.ts'
import { newId } from '../store/run-id.ts'
import { MetricsExport, type MetricsOptions } from './export-metrics.ts'
import { LastPackets } from './last-packets.ts'
import { WatchedSource } from './watched-source.ts'
import type { Watcher } from './watcher.ts'

export type WatchOptions = MetricsOptions & {
  readonly port: number
  readonly keys: readonly Uint8Array[]
  readonly tracesDir: string
  readonly signal: AbortSignal
  readonly display: Watcher
  readonly spectator: Spectator | undefined
}

type WatchResult = {
  readonly diagnosis: Diagnosis
  readonly folder: string
  readonly paths: readonly string[]
}

const STOP_GRACE_MS = 1000
const TICK_MS = 1000
/** tcpdump delivers packets up to a second late. */
const DELIVERY_TICKS = 2
const FIRST_PACKET_TICKS = 10
export const OBSERVATIONS_MAX = 200_000

/** Runs until `signal` aborts. */
export async function watchPackets(options: WatchOptions): Promise<WatchResult> {
  const { port, keys, tracesDir, signal, display, spectator } = options
  const store = new ObservationStore({ capacity: OBSERVATIONS_MAX })
  const watchers: Watcher[] = [display, { onObservation: (observation) => store.add(observation) }]
  const capture = openCapture(port, keys, watchers)
  if (spectator !== undefined) {
    const source = new WatchedSource(capture, port, store)
    watchers.push(source)
    spectator.enter(source, signal)
  }
  await using metrics = await MetricsExport.open(capture, options)
  if (metrics !== undefined) watchers.push(metrics)
  const folder = join(tracesDir, newId('watch'))
  const paths = await runTcpdump(capture, watchers, folder, options)
  capture.pipeline.flush()
  const diagnosis = diagnose(store, [capture.coverage()])
  if (capture.datagrams.understood > 0 || diagnosis.findings.length > 0)
    return { diagnosis, folder, paths }
  throw new UserError(`no gossip could be read on port ${port}`, {
    suggestion: noGossipAdvice(capture, options),
  })
}

/** Creates a live capture that feeds `watchers`. The caller may add to that array later. */
export function openCapture(
  port: number,
  keys: readonly Uint8Array[],
  watchers: readonly Watcher[],
): LiveCapture {
  return new LiveCapture(`port ${port}`, {
    decoders: createDecoders(keys),
    hasKeys: keys.length > 0,
    ports: [port],
    observe(observation) {
      for (const watcher of watchers) watcher.onObservation?.(observation)
    },
    listener: {
      onCycle(ping, closedNs) {
        for (const watcher of watchers) watcher.onCycle?.(ping, closedNs)
      },
      onDatagram(datagram) {
        for (const watcher of watchers) watcher.onDatagram?.(datagram)
      },
    },
  })
}

/** Returns the paths of the saved packets. */
async function runTcpdump(
  capture: LiveCapture,
  watchers: readonly Watcher[],
  folder: string,
  options: WatchOptions,
): Promise<readonly string[]> {
  const { port, signal, note } = options
  const tcpdump = await startCommand(
    'tcpdump',
    ['-i', 'any', '-U', '-n', '-w', '-', captureFilter(port)],
    {
      bound: true,
      install: `sudo apt-get install tcpdump; or capture elsewhere: tcpdump -i any -w x.pcap port ${port}`,
    },
  )
  using _abort = onAbort(signal, () => tcpdump.stop(STOP_GRACE_MS))
  let [ticks, idleTicks] = [0, 0]
  const timer = setInterval(() => {
    if (++idleTicks > DELIVERY_TICKS) capture.idle(((idleTicks - DELIVERY_TICKS) * TICK_MS) / 1000)
    const members = capture.members().size
    for (const watcher of watchers) watcher.onTick?.(members)
    if (++ticks === FIRST_PACKET_TICKS && capture.datagrams.understood === 0) {
      note(`No packet can be read so far. ${noGossipAdvice(capture, options)}`)
    }
  }, TICK_MS)
  try {
    await makeFolder(folder)
    await using file = new LastPackets(folder)
    for await (const chunk of tcpdump.stdout as AsyncIterable<Buffer>) {
      capture.push(chunk)
      // Suspends the idle count, so that time spent waiting for a slow disk is not mistaken for a lack of traffic.
      idleTicks = -Infinity
      await file.write(chunk)
      idleTicks = 0
    }
    if (signal.aborted) return file.paths
  } finally {
    clearInterval(timer)
    await tcpdump.stop(STOP_GRACE_MS)
  }
  const reason = (await tcpdump.lastWords()).trim().split('\n').at(-1) || 'it exited'
  throw new UserError(`tcpdump cannot capture: ${reason}`, {
    suggestion: `Run as root, or allow it once: sudo setcap cap_net_raw+ep $(command -v tcpdump). Or: sudo tcpdump -i any -w x.pcap port ${port}, then swimbench explain x.pcap`,
  })
}

/** A tcpdump filter for the port, ICMP "unreachable" errors about it, and UDP fragments, which have no port field. */
function captureFilter(port: number): string {
  return [
    `port ${port}`,
    `(icmp[0] = 3 and icmp[30:2] = ${port})`,
    '(ip[9] = 17 and ip[6:2] & 0x1fff != 0)',
    '(ip6[6] = 44 and ip6[40] = 17)',
    `(ip6[6] = 58 and ip6[40] = 1 and ip6[90:2] = ${port})`,
  ].join(' or ')
}

function noGossipAdvice({ datagrams }: LiveCapture, { port, keys }: WatchOptions): string {
  if (datagrams.unread === 0)
    return `Check that members on this host gossip on port ${port}, without TLS.`
  return keys.length > 0
    ? 'Check that --key-file has the current gossip key.'
    : 'If gossip is encrypted, add --key-file.'
}
