/**
 * Asks `simulate --advise` for settings, and tries them on real processes. Fails if real members miss the goal: more
 * late crashes than a late share of 5 % explains, or any false death.
 *
 *     node test/benchmarks/advice.ts [--nodes 32] [--loss 5%] [--goal 5s] [--crashes 30] [--out .] [LIBRARY...]
 *
 * The libraries' clusters run side by side, after both searches.
 */
import { parseArgs } from 'node:util'
import { formatDuration } from '../../analysis/formatting/format.ts'
import { useOfRun } from '../../analysis/judgement/findings/use-of-run.ts'
import { detectionQuantile, judge } from '../../analysis/sweep/advising/wish.ts'
import { run, simulate } from '../../harness/library/api.ts'
import { parseDuration } from '../../harness/machine/duration.ts'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    nodes: { type: 'string', default: '32' },
    loss: { type: 'string', default: '5%' },
    goal: { type: 'string', default: '5s' },
    crashes: { type: 'string', default: '30' },
    out: { type: 'string', default: '.' },
  },
})
const goal = parseDuration(values.goal)
if (!goal.ok) throw new Error(goal.problem)
const wish = { withinS: goal.ms / 1000, deathsPerDay: 1 }
const cluster = { nodes: Number(values.nodes), loss: values.loss, out: values.out }

const advised = []
for (const implementation of positionals.length > 0 ? positionals : ['memberlist@v0.7.0', 'foca']) {
  // Runs of about 16 crashes keep the search short.
  const duration = 12 * goal.ms
  const { advice } = await simulate({ implementation, ...cluster, advise: values.goal, duration })
  if (!advice) throw new Error(`no settings were advised for ${implementation}`)
  const set = Object.entries(advice.settings).map(([name, value]) => `${name}=${value}`)
  console.log(`${implementation}: ${set.join(' ') || 'defaults'}`)
  advised.push({ implementation, set, simulated: advice.metrics })
}

const rows = await Promise.all(
  advised.map(async ({ implementation, set, simulated }) => {
    const crashes = Number(values.crashes)
    const record = await run({
      implementation,
      ...cluster,
      set,
      scenario: 'crash',
      scenarioOptions: { crashes },
    })
    const { late, deaths, isInTime } = judge([record], wish)
    const problem = useOfRun(record, 'sweep').problem?.message
    const isMet = problem === undefined && isInTime !== 'no' && deaths?.count === 0
    if (!isMet) process.exitCode = 1
    const time = (share: number) => formatDuration(detectionQuantile([record], share))
    return {
      library: implementation,
      'simulated median': formatDuration(simulated?.detectionMedianS),
      'simulated p95': formatDuration(simulated?.detectionP95S),
      'real median': time(0.5),
      'real p95': time(0.95),
      'real late': `${Math.round((late?.mean ?? 0) * record.detection.length)} of ${record.detection.length}`,
      'real false deaths': deaths?.count,
      result: problem ?? (isMet ? 'met' : 'missed'),
    }
  }),
)
console.table(rows)
