/**
 * Measures how an open live page affects a run's RTT. Three conditions are interleaved within one run: no viewer, a
 * local program that reads the event stream, and a local Chromium that displays the page.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { seededRandom } from '../../../agent/runtime/random.ts'
import { formatDuration } from '../../../analysis/formatting/format.ts'
import { type ProbeTable, rowsWith } from '../../../analysis/records/probe-table.ts'
import { startCommand } from '../../../harness/machine/command.ts'
import { LivePage } from '../../../harness/run/live/live-page.ts'
import { launchChromium } from '../../support/chromium.ts'
import { runAgents } from './agent-run.ts'
import { rank } from './round-trips.ts'
import { medianRatio, shuffled } from './spread.ts'
import { printTable, printTargets, ratioTarget } from './targets.ts'

export type PagePlan = { readonly rounds: number; readonly turnMs: number; readonly seed: number }

const SIDES = ['nobody looks', 'a program reads', 'Chromium shows it'] as const
type Side = (typeof SIDES)[number]
type Turn = { readonly side: Side; readonly fromS: number; readonly toS: number }

/** Time for the browser to become idle after it opens the page. */
const SETTLE_MS = 2000
/** The time allowed for opening a page. */
const OPEN_MS_MAX = 1000
const PROBE_INTERVAL_MS = 100
const READER = 'for await (const _ of (await fetch(process.argv[1])).body);'

export async function page({ rounds, turnMs, seed }: PagePlan): Promise<void> {
  await using live = await LivePage.open({ command: 'run', hasHands: true }, console.error)
  await using browser = await launchChromium()
  const tab = await browser.newPage()
  const look = async (side: Side) => {
    await tab.goto(side === 'Chromium shows it' ? live.address : 'about:blank')
    if (side !== 'a program reads') return undefined
    const script = ['--input-type=module', '--eval', READER, `${live.address}events`]
    return startCommand(process.execPath, script, { bound: true })
  }
  const order = Array.from({ length: rounds }, (_, round) =>
    shuffled(SIDES, seededRandom(seed, round)),
  )
  const turns: Turn[] = []
  const over = Promise.withResolvers<void>()
  const takeTurns = async (nowS: () => number) => {
    for (const side of order.flat()) {
      await using _reader = await look(side)
      await sleep(SETTLE_MS)
      const fromS = nowS()
      await sleep(turnMs)
      turns.push({ side, fromS, toS: nowS() })
    }
  }
  const plan = { nodes: 4, seed, protocol: { probeIntervalMs: PROBE_INTERVAL_MS } }
  const durationMs = rounds * SIDES.length * (turnMs + SETTLE_MS + OPEN_MS_MAX)
  const { probes } = await runAgents(
    { ...plan, durationMs },
    {
      enter(source, signal, stage) {
        live.enter(source, signal, stage)
        takeTurns(source.nowS).then(over.resolve, over.reject)
      },
    },
  )
  await over.promise
  report(turns, probes)
}

function report(turns: readonly Turn[], probes: ProbeTable): void {
  const rows = rowsWith(probes, 'acked')
  const p50S = (side: Side) =>
    turns
      .filter((turn) => turn.side === side)
      .map(({ fromS, toS }) => {
        const own = rows.filter((row) => {
          const atS = probes.sentAtS[row] as number
          return fromS <= atS && atS < toS
        })
        return rank(
          own.map((row) => probes.answerS[row] as number),
          0.5,
        )
      })
  const columns = [
    { header: 'RTT p50, over turns', align: 'left' },
    { header: 'lowest', align: 'right' },
    { header: 'median', align: 'right' },
    { header: 'highest', align: 'right' },
  ] as const
  const shown = SIDES.map((side) => [
    side,
    ...[0, 0.5, 1].map((q) => formatDuration(rank(p50S(side), q))),
  ])
  printTable(columns, shown)
  const [nobody, ...others] = SIDES
  printTargets(
    others.map((side) => {
      const ratio = medianRatio(p50S(side), p50S(nobody))
      return ratioTarget(`RTT p50, ${side} / ${nobody}`, ratio, { most: 1.05 })
    }),
  )
}
