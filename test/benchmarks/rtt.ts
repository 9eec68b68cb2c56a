/**
 * Checks the agent's fast path against its performance targets: `npm run bench -- rtt`. Each part prints the measured
 * value, the target, and `ok` or `short`. Run the compiled file for real figures, so that the agents run compiled too.
 */
import { randomInt } from 'node:crypto'
import { parseArgs } from 'node:util'
import { UserError } from '../../harness/machine/errors.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { compileCProgram } from './rtt/c-program.ts'
import { earlyAck } from './rtt/early-ack.ts'
import { fast } from './rtt/fast.ts'
import { firstRun } from './rtt/first-run.ts'
import { flood } from './rtt/flood.ts'
import { idle } from './rtt/idle.ts'
import { key } from './rtt/key.ts'
import { many } from './rtt/many.ts'
import { page } from './rtt/page.ts'
import { roundTrips } from './rtt/round-trips.ts'

const HELP = `node dist/test/benchmarks/rtt.js [--part PART] [--rounds N] [--runs N] [--seed N] [--quick]

  --part rtt     round trips of C, our agents and node:dgram at a probe a second, 4 rounds, 11 minutes (default)
  --part early-ack  plain pings beside pings that take the whole path; 4 rounds (or --rounds N), 2 minutes
  --part flood   pings as fast as they are answered, against an echo in C; 1 minute
  --part fast    1 ms between probes, with ordinary and with real-time priority, beside C; 4 minutes
  --part idle    what agents cost that have been up for 10 minutes, beside the bare SDK; 13 minutes
  --part many    a thousand agents for a minute (--nodes N, --agents-per-process N)
  --part key     what sealing datagrams costs, both sides at once; 30 rounds (or --rounds N), 22 minutes
  --part page    agents while somebody looks at the page of a run and while nobody does; 30 rounds, 9 minutes
  --part first-run  what README proposes, through npx, beside C; 10 runs (or --runs N), 20 minutes
  --part all     one after the other
  --quick        everything a few seconds short, to see that it works; the figures mean nothing`

const PARTS = [
  'rtt',
  'early-ack',
  'flood',
  'fast',
  'idle',
  'many',
  'key',
  'page',
  'first-run',
] as const
type Part = (typeof PARTS)[number]

const { values } = parseArgs({
  options: {
    part: { type: 'string', default: 'rtt' },
    rounds: { type: 'string' },
    runs: { type: 'string' },
    seed: { type: 'string', default: String(randomInt(2 ** 32 - 1)) },
    nodes: { type: 'string', default: '1000' },
    'agents-per-process': { type: 'string', default: '250' },
    quick: { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
})
const [seed, nodes, agentsPerProcess] = [
  Number(values.seed),
  Number(values.nodes),
  Number(values['agents-per-process']),
]
const { quick } = values
const roundsOr = (usual: number) => (quick ? 2 : Number(values.rounds ?? usual))
const rounds = roundsOr(4)
const durationMs = quick ? 5000 : 60_000

const RUN: Record<Part, (program: () => Promise<string>) => Promise<void>> = {
  rtt: async (program) => {
    const pace = quick ? { gapMs: 100, durationMs: 3000 } : { gapMs: 1000, durationMs: 25_000 }
    await roundTrips({ program: await program(), rounds, seed, ...pace })
  },
  'early-ack': () => earlyAck({ rounds, durationMs: quick ? 3000 : 15_000, seed }),
  flood: async (program) => {
    await flood({ program: await program(), rounds, durationS: quick ? 0.5 : 5, seed })
  },
  fast: async (program) => fast({ program: await program(), durationMs, seed }),
  idle: () => idle({ durationMs: 2 * durationMs, settleMs: 10 * durationMs, seed }),
  key: () => key({ rounds: roundsOr(30), durationMs: quick ? 5000 : 30_000, seed }),
  page: () => page({ rounds: roundsOr(30), turnMs: quick ? 1000 : 3000, seed }),
  'first-run': async (program) => {
    const runs = Number(values.runs ?? (quick ? 2 : 10))
    await firstRun({ program: await program(), runs, durationMs: quick ? 5000 : 45_000, seed })
  },
  many: () => many({ nodes: quick ? 50 : nodes, agentsPerProcess, durationMs, seed }),
}

const asked = values.part === 'all' ? PARTS : PARTS.filter((part) => part === values.part)
if (values.help || asked.length === 0) {
  console.log(HELP)
  process.exitCode = values.help ? 0 : 2
} else {
  try {
    await runParts(asked)
  } catch (error) {
    if (!(error instanceof UserError)) throw error
    console.error(`${error.message}\n  ${error.suggestion ?? ''}`)
    process.exitCode = error.exitCode
  }
}

async function runParts(parts: readonly Part[]): Promise<void> {
  const form = import.meta.filename.endsWith('.js') ? 'compiled' : 'from source'
  console.log(`seed ${seed}, Node ${process.version}, ${form}${quick ? ', quick' : ''}\n`)
  await using folder = await temporaryFolder()
  let compiled: Promise<string> | undefined
  const program = () => {
    compiled ??= compileCProgram(folder.path)
    return compiled
  }
  for (const part of parts) {
    console.log(`── ${part}\n`)
    await RUN[part](program)
  }
}
