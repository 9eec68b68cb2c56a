/** The CPU time that each stage of CI may use, and the report with which `.ci/run` ends. Exceeding a budget never fails a run. */
import { readFileSync } from 'node:fs'
import type { Stage } from './suites.ts'

type BudgetedStage = Stage | 'static'

/**
 * In CPU seconds on a machine that builds the package in `REFERENCE_BUILD_S`. `static` includes that build. Each is the stage's
 * measured cost, rounded up. A budget may only fall: a new test pays by making another cheaper.
 */
const BUDGET_S: Readonly<Record<BudgetedStage, number>> = {
  static: 50,
  quick: 160,
  logic: 810,
  real: 1430,
  smoke: 290,
  alone: 95,
}
const REFERENCE_BUILD_S = 11
/** Every file above this is named, and at least the `NAMED_MIN` costliest ones. */
const COSTLY_FILE_S = 60
const NAMED_MIN = 10

type Cost = { readonly stage: string; readonly cpuS: number; readonly name: string }

/** `log` has a line `STAGE CPU_SECONDS NAME` for each test file, for the static checks, and for the build, which is named `build`. */
export function budgetReport(log: string): string {
  const costs = [...log.matchAll(/^(\S+) ([\d.]+) (.+)$/gm)].map(
    ([, stage = '', cpuS, name = '']): Cost => ({ stage, cpuS: Number(cpuS), name }),
  )
  const buildS = costs.find(({ name }) => name === 'build')?.cpuS ?? REFERENCE_BUILD_S
  const scale = buildS / REFERENCE_BUILD_S
  return [
    `== CPU time against the budget, scaled by ${scale.toFixed(2)} for this machine's build`,
    ...stageLines(costs, scale),
    ...costliestLines(costs, scale),
  ].join('\n')
}

function stageLines(costs: readonly Cost[], scale: number): string[] {
  return Object.entries(BUDGET_S).flatMap(([stage, unscaledS]) => {
    const own = costs.filter((cost) => cost.stage === stage)
    if (own.length === 0) return []
    const usedS = Math.round(own.reduce((sum, { cpuS }) => sum + cpuS, 0))
    const budgetS = Math.round(unscaledS * scale)
    const excess = usedS > budgetS ? `  over by ${usedS - budgetS} s` : ''
    return `${stage.padEnd(7)} ${seconds(usedS)} of ${seconds(budgetS)}${excess}`
  })
}

function costliestLines(costs: readonly Cost[], scale: number): string[] {
  const lines = costs
    .filter(({ stage }) => stage !== 'static')
    .sort((a, b) => b.cpuS - a.cpuS)
    .filter(({ cpuS }, rank) => rank < NAMED_MIN || cpuS > COSTLY_FILE_S * scale)
    .map(({ stage, cpuS, name }) => `${stage.padEnd(7)} ${seconds(cpuS)}  ${name}`)
  return lines.length === 0 ? [] : ['', '== The costliest files', ...lines]
}

function seconds(value: number): string {
  return `${Math.round(value)} s`.padStart(6)
}

if (import.meta.main) console.log(budgetReport(readFileSync(process.argv[2] ?? '', 'utf8')))
