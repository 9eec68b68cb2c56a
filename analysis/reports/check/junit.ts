/** A check as JUnit XML. An inconclusive case is an error, so that CI does not show it as a success. */
import type { CaseResult, CheckResult, Result } from '../../conformance/result.ts'
import { type Html, html } from '../escape.ts'
import { caseFacts, resultText } from './case-text.ts'

const ELEMENTS = {
  failed: 'failure',
  inconclusive: 'error',
  'not-guaranteed': 'skipped',
  'not-simulated': 'skipped',
} as const
/** XML 1.0 forbids these even as references. `html` already spells out control characters. */
const NOT_XML = /[\p{Surrogate}\ufffe\uffff]/gu

export function junitXml({
  implementation,
  cases,
  durationS,
  startedAt,
  simulation,
}: CheckResult): string {
  const count = (result: Result) => cases.filter((one) => one.result === result).length
  const suite = `swimbench.check.${implementation.name}${simulation ? '.simulated' : ''}`
  const totals = html`tests="${cases.length}" failures="${count('failed')}" errors="${count('inconclusive')}" time="${durationS.toFixed(3)}"`
  return html`<?xml version="1.0" encoding="UTF-8"?>
<testsuites ${totals}>
  <testsuite name="${suite}" ${totals} skipped="${count('not-guaranteed') + count('not-simulated')}" timestamp="${startedAt.replace(/\.\d+Z$/, '')}">
${cases.map((one) => testCase(one, suite))}  </testsuite>
</testsuites>
`.text.replace(NOT_XML, '\ufffd')
}

function testCase(caseResult: CaseResult, suite: string): Html {
  const { name, result, runs, observed, timeline, repeat } = caseResult
  const attributes = html`name="${name}" classname="${suite}" time="${caseResult.durationS.toFixed(3)}"`
  if (result === 'passed') return html`    <testcase ${attributes}/>\n`
  const facts = [
    ...caseFacts(caseResult),
    ...(timeline === null ? [] : [['Timeline', timeline]]),
    ['Repeat', repeat],
  ]
  const lines = facts.map(([label, text]) => html`${label}: ${text}\n`)
  return html`    <testcase ${attributes}>
      <${ELEMENTS[result]} message="${resultText(result, runs)}: ${observed}">${lines}</${ELEMENTS[result]}>
    </testcase>\n`
}
