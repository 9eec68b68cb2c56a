/**
 * Runs every scenario once on each implementation: `npm run bench -- implementations [NAME…]`. It shows which
 * combinations work. The runs are too short to compare the implementations.
 */
import { parseArgs } from 'node:util'
import type { Column } from '../../harness/cli/terminal/table.ts'
import { messageOf, UserError } from '../../harness/machine/errors.ts'
import { openMeasured } from '../../harness/run/options/subject.ts'
import { recordRun } from '../../harness/run/run.ts'
import { SCENARIOS } from '../../harness/run/scenarios/registry.ts'
import { findImplementation } from '../../harness/subjects/registry.ts'
import { shortRun } from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { runDocument } from '../support/whole-run-document.ts'
import { printTable } from './rtt/targets.ts'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    scenario: { type: 'string', multiple: true, default: Object.keys(SCENARIOS) },
    seconds: { type: 'string', default: '10' },
  },
})

const COLUMNS: readonly Column[] = [
  { header: 'scenario', align: 'left' },
  { header: 'members of', align: 'left' },
  { header: '', align: 'left' },
]
const PRESET = 'local'

const names = positionals.length > 0 ? positionals : ['swimbench', 'serf', 'memberlist']
const rows: string[][] = []
for (const scenario of values.scenario) {
  for (const name of names) {
    console.error(`${scenario}, ${name}`)
    rows.push([scenario, name, await outcomeOf(scenario, name)])
  }
}
printTable(COLUMNS, rows)

/** Returns the headline of the run's report, or the reason why the run was refused or failed. */
async function outcomeOf(scenario: string, name: string): Promise<string> {
  await using base = await temporaryFolder()
  const preset = findImplementation(name).presets.find((one) => one === PRESET)
  const { run: measured } = await openMeasured(name, { preset }, console.error)
  const options = shortRun(base.path, {
    scenario,
    nodes: 4,
    spans: false,
    durationMs: Number(values.seconds) * 1000,
    ...measured,
  })
  try {
    const record = await recordRun(options, { progress() {}, note() {} })
    return `${record.outcome}: ${runDocument(record).verdict?.text}`
  } catch (error) {
    if (error instanceof UserError && error.exitCode === 2) return `refused: ${error.message}`
    process.exitCode = 1
    return `failed: ${messageOf(error)}`
  }
}
