/** The rows of the commands that read stored results. Each first records a run in which a member misbehaves. */
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Mode } from './mode.ts'

const RUN = 'run --nodes 3 --duration 10s --warmup 1s --seed 1 --out OUT'
const OMITTED = {
  'no namespaces': 'It starts no cluster.',
  'one in three': 'It reads one such run.',
}

/** Replaces the only run in `out` by `count` copies in `to`. They have no commit, so each is a point of a history. */
function multiply(out: string, count: number, to: string, firstHour: number): void {
  const results = join(out, 'results')
  const [id] = readdirSync(results).filter((name) => /^\d{8}-/.test(name))
  const record = JSON.parse(readFileSync(join(results, id, 'record.json'), 'utf8'))
  for (let hour = firstHour; hour < firstHour + count; hour++) {
    const copy = {
      ...record,
      id: `run-${hour}`,
      commit: null,
      startedAt: new Date(hour * 3_600_000).toISOString(),
    }
    cpSync(join(results, id), join(out, to, copy.id), { recursive: true })
    writeFileSync(join(out, to, copy.id, 'record.json'), JSON.stringify(copy))
  }
  rmSync(join(results, id), { recursive: true })
}

const afterHealthy =
  (healthy: number, others: number, [first, second]: readonly string[]): Mode['prepare'] =>
  async (out, record) => {
    await record(RUN, true)
    multiply(out, healthy, first, 0)
    await record(RUN)
    multiply(out, others, second, healthy)
  }

// biome-ignore format: the cells are aligned
export const STORED_MODES: Readonly<Record<string, Mode>> = {
  //         healthy  exit   thread  viola-  freeze  no      wrong   one in  instru- no name-
  //                         crash   tion            start   list    three   ment    spaces
  history: {
    cells:   '✓0      !0     !0      !0      !0      !0      !0      .       !0      .',
    command: 'history --metric convergence --out OUT',
    prepare: afterHealthy(20, 1, ['results', 'results']),
    omitted: OMITTED,
  },
  report: {
    cells:   '✓0      ✗0     ✗0      ✗0      ✗0      ✗0      ✗0      .       ✗0      .',
    command: 'report latest --out OUT',
    prepare: async (_, record) => void (await record(RUN)),
    omitted: OMITTED,
  },
  'compare OUT/base OUT/tip': {
    cells:   '✓0      ✗99    ✗99     ✗99     ✗99     ✗99     ✗99     .       !1      .',
    command: 'compare OUT/base OUT/tip --primary rtt.p50 --fail-on regression --out OUT',
    prepare: afterHealthy(7, 7, ['base', 'tip']),
    omitted: OMITTED,
  },
}
