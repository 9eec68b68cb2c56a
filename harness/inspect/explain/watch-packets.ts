/**
 * Looks at a member that is running already, by its packets alone: nothing is attached, and nothing joins. tcpdump has the
 * packets, because it is what may be allowed to capture them; they are kept in a file that `explain` reads again.
 */
import { join } from 'node:path'
import type { Story } from '../../../analysis/figures/explaining/explain.ts'
import { startCommand } from '../../machine/command.ts'
import { UserError } from '../../machine/errors.ts'
import { makeFolder } from '../../machine/files/write.ts'
import { newId } from '../../records/store/run-id.ts'
import type { Spectator } from '../../run/live/spectator.ts'
import { exportMetrics } from './export-metrics.ts'
import { LastPackets } from './last-packets.ts'
import { type PacketListener, PacketStoryTeller } from './packet-story.ts'
import { keyAdvice, storyOf } from './read-packets.ts'
import { WatchedSource } from './watched-source.ts'

const STOP_GRACE_MS = 1000
/** Members send packets every second or so. */
const FIRST_PACKETS_MS = 10_000

export type WatchOptions = PacketListener & {
  readonly port: number
  readonly keys: readonly Uint8Array[]
  readonly tracesDir: string
  readonly signal: AbortSignal
  /** Where Prometheus may fetch what is seen; undefined where it does not. */
  readonly prometheus: { readonly host: string; readonly port: number } | undefined
  readonly onPiece: () => void
  readonly note: (text: string) => void
  /** Who looks at the members meanwhile. */
  readonly spectator: Spectator | undefined
}

/** Until it is interrupted. `paths`: where the packets are, in `folder`. */
export async function watchPackets(options: WatchOptions): Promise<{
  readonly story: Story
  readonly folder: string
  readonly paths: readonly string[]
}> {
  const { port, keys, tracesDir, signal, prometheus, onPiece, note } = options
  const unreadable = `No packet can be read so far: ${keyAdvice(keys.length > 0)}.`
  const listeners: PacketListener[] = [options]
  const teller = new PacketStoryTeller(keys, {
    onChange: (change) => listeners.forEach((one) => void one.onChange(change)),
    onCycle: (cycle) => listeners.forEach((one) => void one.onCycle(cycle)),
  })
  if (options.spectator !== undefined) {
    const source = new WatchedSource(teller, port)
    listeners.push(source)
    options.spectator.enter(source, signal)
  }
  await using exported = await exportMetrics(prometheus, () => teller.datagrams)
  if (exported !== undefined) listeners.push(exported)
  const folder = join(tracesDir, newId('watch', new Date(), Math.random))
  const args = ['-i', 'any', '-U', '-n', '-w', '-', 'port', String(port)]
  const tcpdump = await startCommand('tcpdump', args, {
    bound: true,
    install: `sudo apt-get install tcpdump; or capture elsewhere: tcpdump -i any -w x.pcap port ${port}`,
  })
  const stop = () => void tcpdump.stop(STOP_GRACE_MS)
  signal.addEventListener('abort', stop)
  const look = setTimeout(() => {
    const { understood, unread } = teller.datagrams
    if (understood === 0) note(unread === 0 ? nothingOn(port) : unreadable)
  }, FIRST_PACKETS_MS)
  await makeFolder(folder)
  // Written as it comes, so that a kill loses nothing.
  await using file = new LastPackets(folder)
  try {
    for await (const piece of tcpdump.stdout as AsyncIterable<Buffer>) {
      teller.push(piece)
      await file.write(piece)
      onPiece()
    }
  } finally {
    clearTimeout(look)
    signal.removeEventListener('abort', stop)
    await tcpdump.stop(STOP_GRACE_MS)
  }
  if (!signal.aborted) throw cannotCapture(await tcpdump.lastWords(), port)
  const { path, paths } = file
  const story = storyOf(
    [{ name: path, story: teller.end() }],
    `packets of port ${port}`,
    keys.length > 0,
  )
  return { story, folder, paths }
}

function nothingOn(port: number): string {
  return `No packet of port ${port} so far: is it the one that members on this host gossip on?`
}

function cannotCapture(words: string, port: number): UserError {
  const why = words.trim().split('\n').at(-1) ?? 'it ended'
  return new UserError(`tcpdump captures nothing: ${why}`, {
    suggestion: `It needs root or this once: sudo setcap cap_net_raw+ep $(command -v tcpdump). Or: sudo tcpdump -i any -w x.pcap port ${port}, then swimbench explain x.pcap`,
  })
}
