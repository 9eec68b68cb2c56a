/** Finds and reads `cost.json`, in the folder of `compare --cost`, of `compare --all` or of a step of `bisect --cost`. */
import { join } from 'node:path'
import { costHistoryRuns } from '../../../analysis/judgement/history/cost-history.ts'
import type { HistoryRun } from '../../../analysis/judgement/history/history.ts'
import { type CostMeasurement, parseCostMeasurement } from '../../../analysis/records/cost.ts'
import { messageOf } from '../../machine/errors.ts'
import { readJson } from '../../records/store/json-files.ts'
import {
  BISECTION_FILE,
  BLOCKS_FILE,
  COST_FILE,
  holding,
  recordedFolders,
} from '../../records/store/recorded-folders.ts'

export async function readCost(folder: string): Promise<CostMeasurement> {
  return (await readJson(join(folder, COST_FILE), parseCostMeasurement, 'cost measurement')).value
}

export async function recordedCostRuns(
  resultsDir: string,
): Promise<{ readonly runs: HistoryRun[]; readonly problems: string[] }> {
  const ids = await recordedFolders(resultsDir, holding(COST_FILE))
  for (const parent of await recordedFolders(resultsDir, holding(BLOCKS_FILE, BISECTION_FILE))) {
    const inner = await recordedFolders(join(resultsDir, parent), holding(COST_FILE))
    ids.push(...inner.map((name) => `${parent}/${name}`))
  }
  const found = { runs: [] as HistoryRun[], problems: [] as string[] }
  for (const id of ids) {
    try {
      found.runs.push(...costHistoryRuns(await readCost(join(resultsDir, id)), id))
    } catch (error) {
      found.problems.push(messageOf(error))
    }
  }
  return found
}
