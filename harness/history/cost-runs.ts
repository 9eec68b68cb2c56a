/** Finds the stored cost measurements, also those inside comparisons and bisections. */

import { join } from 'node:path'
import { costHistoryRuns } from '../../analysis/history/cost-history.ts'
import type { HistoryRun } from '../../analysis/history/history.ts'
import { type Attempt, costAttemptsOf } from '../../analysis/history/newest-failure.ts'
import { readCost } from '../cost/cost-store.ts'
import { messageOf } from '../machine/errors.ts'
import {
  BISECTION_FILE,
  BLOCKS_FILE,
  COST_FILE,
  holding,
  recordedFolders,
} from '../store/recorded-folders.ts'

export async function recordedCostRuns(resultsDir: string): Promise<{
  readonly runs: HistoryRun[]
  readonly attempts: Attempt[]
  readonly problems: string[]
}> {
  const ids = await recordedFolders(resultsDir, holding(COST_FILE))
  for (const parent of await recordedFolders(resultsDir, holding(BLOCKS_FILE, BISECTION_FILE))) {
    const inner = await recordedFolders(join(resultsDir, parent), holding(COST_FILE))
    ids.push(...inner.map((name) => `${parent}/${name}`))
  }
  const found = { runs: [] as HistoryRun[], attempts: [] as Attempt[], problems: [] as string[] }
  for (const id of ids) {
    try {
      const measurement = await readCost(join(resultsDir, id))
      found.runs.push(...costHistoryRuns(measurement, id))
      found.attempts.push(...costAttemptsOf(measurement, id))
    } catch (error) {
      found.problems.push(messageOf(error))
    }
  }
  return found
}
