/**
 * A comparison as JUnit XML: a test case for the verdict, and one for each section, cost or primary metric behind it.
 * It has a failure or an error exactly if `--fail-on regression` fails. An inconclusive answer is skipped, and so no success.
 */

import { cellsOf } from '../../cost/judgement/cost-cells.ts'
import { costClause } from '../../cost/judgement/describe-change.ts'
import { costMetricId } from '../../cost/metrics/cost-metrics.ts'
import { asXml, type Html, html } from '../../documents/escape.ts'
import { changeClause } from '../../formatting/metric-text.ts'
import type { Comparison, Section } from '../../records/comparison.ts'
import { decisionOf } from './comparison-verdict.ts'

type TestCase = { readonly name: string; readonly element: Element; readonly message: string }
/** Undefined for a case that passed. */
type Element = 'failure' | 'error' | 'skipped' | undefined

const SUITE = 'swimbench.compare'

export function comparisonJunit(comparison: Comparison): string {
  const { mark, answer, sentence } = decisionOf(comparison)
  const ofOpen = answer === 'inconclusive' ? 'skipped' : 'error'
  const ofVerdict = { good: undefined, attention: ofOpen, bad: 'failure' } as const
  // A part that is worse is no failure if the answer does not blame the commit for it.
  const parts = partsOf(comparison).map(
    (one): TestCase =>
      one.element === 'failure' && mark !== 'bad' ? { ...one, element: 'skipped' } : one,
  )
  const cases = [{ name: 'verdict', element: ofVerdict[mark], message: sentence }, ...parts]
  const count = (element: Element): number => cases.filter((one) => one.element === element).length
  const totals = html`tests="${cases.length}" failures="${count('failure')}" errors="${count('error')}"`
  return asXml(html`<?xml version="1.0" encoding="UTF-8"?>
<testsuites ${totals}>
  <testsuite name="${SUITE}" ${totals} skipped="${count('skipped')}">
${cases.map(testCase)}  </testsuite>
</testsuites>
`)
}

function partsOf({ sections, cost, metrics }: Comparison): TestCase[] {
  const caseOf = (name: string, verdict: Section['verdict'], text: string): TestCase => ({
    name,
    element: elementOf(verdict),
    message: `${verdict}: ${text}`,
  })
  if (sections) return sections.map(({ name, verdict, summary }) => caseOf(name, verdict, summary))
  const primary = metrics.filter(({ role }) => role === 'primary')
  const cells = cost ? cellsOf(cost) : []
  return [
    ...primary.map((metric) => caseOf(metric.metric, metric.verdict, changeClause(metric))),
    ...cells.map((cell) => caseOf(costMetricId(cell), cell.verdict, costClause(cell))),
  ]
}

/** Whether an undecided part matters is for the verdict to say. */
function elementOf(verdict: Section['verdict']): Element {
  if (verdict === 'regression') return 'failure'
  return verdict === 'inconclusive' || verdict === 'unmeasured' ? 'skipped' : undefined
}

function testCase({ name, element, message }: TestCase): Html {
  const attributes = html`name="${name}" classname="${SUITE}"`
  if (element === undefined) return html`    <testcase ${attributes}/>\n`
  return html`    <testcase ${attributes}><${element} message="${message}"/></testcase>\n`
}
