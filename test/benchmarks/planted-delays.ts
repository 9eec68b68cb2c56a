/** Plants a delay before the acks of synthetic clusters. Exits with 1 if inference reports less without a warning. */
import { parseArgs } from 'node:util'
import { seededRandom } from '../../analysis/statistics/seeded-random.ts'
import { FORMATS, LARGE_PING_FORMATS } from '../support/formatted-traffic.ts'
import {
  type Format,
  OUTCOMES,
  outcomeOf,
  type Planted,
  WITHOUT_ECHO,
} from '../support/planted-delays.ts'
import { outcomeOfRare, type RareProbes, ROUTES } from '../support/rare-probes.ts'
import { printTable } from './rtt/targets.ts'

const HELP = `node test/benchmarks/planted-delays.ts [--clusters N] [--seed N]

  --clusters N  clusters in each row; 2000 by default
  --seed N      1 by default`

const { values } = parseArgs({
  options: {
    clusters: { type: 'string', default: '2000' },
    seed: { type: 'string', default: '1' },
    help: { type: 'boolean', default: false },
  },
})
const random = seededRandom(Number(values.seed))

function anyOf<Value>(...choices: Value[]): Value {
  return choices[Math.floor(random() * choices.length)] as Value
}

function frequentSyncs(): Planted {
  return {
    plantedMs: 300 ** random(),
    periods: 15,
    syncEvery: 0,
    timedSyncs: anyOf(2, 3, 5, 10),
    timedSyncsRotate: anyOf(true, false, false),
    periodJitterMs: anyOf(0, 0, 100),
    isExcerpt: false,
  }
}

const ROWS: readonly [string, Record<string, Format>, () => RareProbes][] = [
  ['under a period', WITHOUT_ECHO, () => ({ plantedMs: 200 ** random() - 0.8 })],
  [
    'about one to four periods',
    WITHOUT_ECHO,
    () => ({ plantedMs: 200 * anyOf(1, 2, 3, 4) + anyOf(-10, -2, 0, 1, 3, 15, 90) }),
  ],
  ['steady, beside frequent syncs', LARGE_PING_FORMATS, frequentSyncs],
  [
    'varying, beside frequent syncs',
    LARGE_PING_FORMATS,
    () => ({ ...frequentSyncs(), ackJitterMs: anyOf(30, 100, 300, 1500) }),
  ],
  [
    'until a tick, beside frequent syncs',
    LARGE_PING_FORMATS,
    () => ({ ...frequentSyncs(), ackTickMs: anyOf(50, 130, 200, 330) }),
  ],
  [
    'in a trace, beside frequent syncs',
    LARGE_PING_FORMATS,
    () => ({ ...frequentSyncs(), periods: 30, isTrace: true, ackJitterMs: anyOf(0.1, 5, 30, 300) }),
  ],
  [
    'only some acks',
    { ...FORMATS, ...WITHOUT_ECHO, ...LARGE_PING_FORMATS },
    () => ({
      plantedMs: 10 * 80 ** random(),
      timedSyncs: anyOf(0, 0, 2),
      ...anyOf<Partial<Planted>>(
        { plantedEvery: anyOf(2, 5) },
        { plantedFrom: anyOf(10, 20) },
        { plantedMembers: 1 },
      ),
    }),
  ],
  [
    'of rare probes, on any route',
    LARGE_PING_FORMATS,
    () => ({
      plantedMs: 2000 ** random(),
      probeCount: anyOf(1, 2, 4, 8, 16),
      route: anyOf(...(Object.keys(ROUTES) as (keyof typeof ROUTES)[])),
      timedSyncsRotate: anyOf(true, false),
    }),
  ],
]

function tryCluster(formats: Record<string, Format>, planted: RareProbes): string {
  const seed = Math.floor(random() * 1e9)
  const [name, format] = anyOf(...Object.entries(formats))
  const options = {
    members: anyOf(2, 3, 4, 4, 6),
    phasesMs: anyOf(0, 20, 200, 200),
    ackJitterMs: anyOf(0.1, 0.1, 1, 5),
    syncEvery: anyOf(0, 0, 1, 5),
    hasGossip: anyOf(true, false, false),
    rotates: anyOf(true, false),
    isExcerpt: anyOf(true, false, false, false),
    ...planted,
  }
  const outcome = (planted.route ? outcomeOfRare : outcomeOf)(seed, format, options)
  if (outcome === 'understated') {
    console.error(`Understated: ${JSON.stringify([seed, name, options])}`)
    process.exitCode = 1
  }
  return outcome
}

function main(): void {
  const rows = ROWS.map(([title, formats, plant]) => {
    const outcomes = Array.from({ length: Number(values.clusters) }, () =>
      tryCluster(formats, plant()),
    )
    return [
      title,
      ...OUTCOMES.map((one) => String(outcomes.filter((other) => other === one).length)),
    ]
  })
  printTable(
    ['delay', ...OUTCOMES].map((header, index) => ({
      header,
      align: index === 0 ? 'left' : 'right',
    })),
    rows,
  )
}

if (values.help) console.log(HELP)
else main()
