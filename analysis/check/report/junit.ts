/** A check as JUnit XML. An inconclusive case is an error, so that CI does not show it as a success. */

import { asXml, type Html, html } from '../../documents/escape.ts'
import { decisionOf } from '../decision.ts'
import type { CaseResult, CheckDecision, CheckResult } from '../result.ts'
import { caseFacts, standingText } from './case-text.ts'
import { commandFacts, coverageFacts, failureFacts } from './random-text.ts'

export function junitXml(check: CheckResult): string {
  const { implementation, cases, durationS, startedAt, simulation } = check
  const decision = decisionOf(check)
  const leftOut = check.loopback?.leftOut ?? []
  const elements = [
    ...cases.map((one) => elementOf(one, decision)),
    ...leftOut.map(() => 'skipped'),
  ]
  const count = (element: string) => elements.filter((one) => one === element).length
  const suite = `swimbench.check.${implementation.name}${simulation ? '.simulated' : ''}`
  const totals = html`tests="${elements.length}" failures="${count('failure')}" errors="${count('error')}" time="${durationS.toFixed(3)}"`
  return asXml(html`<?xml version="1.0" encoding="UTF-8"?>
<testsuites ${totals}>
  <testsuite name="${suite}" ${totals} skipped="${count('skipped')}" timestamp="${startedAt.replace(/\.\d+Z$/, '')}">
${cases.map((one) => testCase(one, suite, elementOf(one, decision)))}${leftOut.map((name) => leftOutCase(name, suite))}  </testsuite>
</testsuites>
`)
}

/** Undefined for a case that passed. */
function elementOf({ name, result }: CaseResult, decision: CheckDecision): string | undefined {
  if (decision.failed.includes(name)) return 'failure'
  if (decision.undecided.includes(name)) return 'error'
  return result === 'passed' ? undefined : 'skipped'
}

function leftOutCase(name: string, suite: string): Html {
  return html`    <testcase name="${name}" classname="${suite}" time="0.000"><skipped message="not run on loopback"/></testcase>\n`
}

function testCase(caseResult: CaseResult, suite: string, element: string | undefined): Html {
  const { name, observed, timeline, repeat, random } = caseResult
  const attributes = html`name="${name}" classname="${suite}" time="${caseResult.durationS.toFixed(3)}"`
  if (element === undefined && !random) return html`    <testcase ${attributes}/>\n`
  const facts = [
    ...(random?.failures[0]
      ? random.failures.flatMap((one) => [
          ...failureFacts(one),
          ...one.quote.map((line) => ['Output', line]),
          ...commandFacts(one),
        ])
      : [
          ...caseFacts(caseResult),
          ...(timeline === null ? [] : [['Timeline', timeline]]),
          ['Repeat', repeat],
        ]),
    ...(random ? coverageFacts(random) : []),
  ]
  const lines = facts.map(([label, text]) => html`${label}: ${text}\n`)
  if (element === undefined)
    return html`    <testcase ${attributes}><system-out>${lines}</system-out></testcase>\n`
  return html`    <testcase ${attributes}>
      <${element} message="${standingText(caseResult)}: ${observed}">${lines}</${element}>
    </testcase>\n`
}
