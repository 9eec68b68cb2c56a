/**
 * Does every scenario to members of every implementation that is here, once: `npm run bench:implementations`, about
 * fifteen minutes. What it prints is no benchmark of them: each run is short, and the machine may be busy.
 */
import { parseArgs } from 'node:util'
import { runDocument } from '../../analysis/index.ts'
import { measuredProgram } from '../../harness/cli/flags/measured-program.ts'
import type { Column } from '../../harness/cli/terminal/table.ts'
import { KNOWN } from '../../harness/cluster/implementations/registry.ts'
import { thisMachine } from '../../harness/machine/doctor/examine.ts'
import { messageOf, UserError } from '../../harness/machine/errors.ts'
import { recordRun } from '../../harness/run/run.ts'
import { SCENARIOS } from '../../harness/run/scenarios/registry.ts'
import { shortRun } from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { printTable } from './rtt/targets.ts'

const { values } = parseArgs({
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

const isHere = await Promise.all(KNOWN.map((one) => one.findVersion(thisMachine())))
const names = ['swimbench', ...KNOWN.filter((_, index) => isHere[index]).map(({ name }) => name)]
const rows: string[][] = []
for (const scenario of values.scenario) {
  for (const name of names) {
    console.error(`${scenario}, ${name}`)
    rows.push([scenario, name, await outcomeOf(scenario, name)])
  }
}
printTable(COLUMNS, rows)

/** What the report of the run says first, or why there is none. */
async function outcomeOf(scenario: string, name: string): Promise<string> {
  await using base = await temporaryFolder()
  const flags = { preset: PRESET, transport: 'auto', realtime: false }
  const measured = await measuredProgram(name, flags, console.error)
  const { program, ...settings } = measured
  const options = shortRun(base.path, {
    ...{ scenario, nodes: 4, spans: false, durationMs: Number(values.seconds) * 1000 },
    ...settings,
    ...(program !== undefined && { program }),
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
