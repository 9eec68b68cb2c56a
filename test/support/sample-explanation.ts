/** Synthetic untimed trials: two clusters of four members on each side, with noise per member and per cluster. */
import type { Explanation } from '../../analysis/records/explanation.ts'
import { normalFrom } from './simulated-runs.ts'

/** Amounts per probe cycle. */
export type Behavior = {
  /** Microseconds by stack, such as `main;handle`. Names in brackets are the kernel's. */
  readonly cpu: Record<string, number>
  readonly syscalls: Record<string, number>
  /** Number and size by type. */
  readonly messages: Record<string, [number, number]>
  readonly instructions: number
  readonly memoryAt: (atS: number) => number
  readonly cyclesPerS: number | null
}

export const USUAL: Behavior = {
  cpu: { main: 40, 'main;handle': 60, 'main;handle;parse': 50, 'main;send;[sendto]': 100 },
  syscalls: { sendto: 2, recvfrom: 2, futex: 6 },
  messages: { ping: [1, 32], ack: [1, 24] },
  instructions: 50_000,
  memoryAt: () => 2 ** 22,
  cyclesPerS: 10,
}

const DURATION_S = 10
const SAMPLE_S = 1e-4

export function sampleExplanation(
  candidate: Partial<Behavior>,
  { seed = 1, base = {} as Partial<Behavior> } = {},
): Explanation {
  const normal = normalFrom(seed)
  const sides = [base, candidate].map((some) => ({ ...USUAL, ...some }))
  const paths = [...new Set(sides.flatMap(({ cpu }) => Object.keys(cpu)))]
  const names = [...new Set(paths.flatMap((path) => path.split(';')))]
  const mapped = (values, of) =>
    Object.fromEntries(Object.entries(values).map(([name, value]) => [name, of(value, name)]))
  const clusterOf = (side: Behavior) => {
    const speed = Math.exp(0.1 * normal())
    const cycles = (side.cyclesPerS ?? 10) * DURATION_S
    const period = { durationS: DURATION_S, cycles: side.cyclesPerS && cycles }
    const counted = (each: number, spread: number) =>
      Math.round(each * cycles * Math.exp(spread * normal()))
    return Array.from({ length: 4 }, () => ({
      cpu: {
        ...period,
        samples: Object.entries(side.cpu).map(([path, us]) => {
          const count = counted((speed * us * 1e-6) / SAMPLE_S, 0.1)
          return [paths.indexOf(path), count, count * SAMPLE_S] as [number, number, number]
        }),
      },
      syscalls: {
        ...period,
        counts: mapped(side.syscalls, (each, name) =>
          name === 'futex' ? counted(each * speed, 0.2) : counted(each, 0.01),
        ),
      },
      messages: {
        ...period,
        sent: mapped(side.messages, ([each, size]) => {
          const count = counted(each, 0.01)
          return { count, bytes: count * size }
        }),
      },
      instructions: { ...period, count: counted(side.instructions, 0.01) },
      memory: Array.from({ length: 17 }, (_, atS) => {
        return [atS, side.memoryAt(atS) + 4096 * Math.round(normal())] as [number, number]
      }),
    }))
  }
  const [before = [], after = []] = sides.map((side) => [clusterOf(side), clusterOf(side)])
  return {
    schemaVersion: 1,
    base: before,
    candidate: after,
    frames: names.map((name) => ({
      name,
      file: 'member',
      layer: name[0] === '[' ? 'kernel' : 'own',
    })),
    stacks: paths.map((path) => path.split(';').map((name) => names.indexOf(name))),
    warnings: [],
  }
}
