import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { decideCheck, decisionOf } from '../../../analysis/check/decision.ts'
import { inconclusive } from '../../../analysis/check/judge.ts'
import { checkDocument } from '../../../analysis/check/report/check-document.ts'
import { junitXml } from '../../../analysis/check/report/junit.ts'
import { parseCheck, RESULTS } from '../../../analysis/check/result.ts'
import { CASE_NAMES } from '../../../analysis/conformance/guarantees.ts'
import { LIMITS } from '../../support/case-script.ts'

const EXIT = {
  name: 'exit',
  run: 'restart',
  nodes: 5,
  isAtStart: false,
  advice: null,
  exits: [{ members: ['a:1'], code: 2, signal: null, afterS: 2.5, lastLines: ['panic: planted'] }],
}

function checkOf(results, more = {}) {
  return {
    id: 'id',
    startedAt: '2026-01-02T03:04:05.678Z',
    durationS: 9,
    interrupted: false,
    implementation: { name: 'mine', version: null },
    command: 'swimbench check',
    seed: 1,
    limits: LIMITS,
    cases: results.map((result, index) => ({
      ...inconclusive('exited', 'a member exited'),
      name: CASE_NAMES[index],
      summary: '',
      result,
      runs: [{ result, reason: null, folder: `results/id/${CASE_NAMES[index]}` }],
      durationS: 1,
      timeline: null,
      repeat: '',
    })),
    ...more,
  }
}

for (const [results, more, outcome, exitCode] of [
  [['passed', 'not-guaranteed', 'not-simulated'], {}, 'passed', 0],
  [['not-guaranteed', 'not-guaranteed'], {}, 'inconclusive', 3],
  [['passed'], { exits: [EXIT] }, 'inconclusive', 3],
  [['passed', 'inconclusive'], {}, 'inconclusive', 3],
  [['not-simulated'], {}, 'inconclusive', 3],
  [['inconclusive', 'failed'], {}, 'failed', 99],
  [['failed'], { interrupted: true }, 'failed', 130],
  [['passed'], { interrupted: true }, 'inconclusive', 130],
]) {
  test(`a check with ${[...results, ...Object.keys(more)].join(', ')} is ${outcome}`, () => {
    const decision = decideCheck(checkOf(results, more))
    assert.deepEqual([decision.outcome, decision.exitCode], [outcome, exitCode])
  })
}

test('a failure comes first, and its headline has no time from another clock', () => {
  const check = checkOf(['not-guaranteed', 'passed', 'failed'], { exits: [EXIT] })
  const { verdict, blocks } = checkDocument(check)
  assert.match(verdict.text, /^restart failed: 1 of 5 members exited \(code 2\); .*--case restart$/)
  assert.deepEqual(verdict.quote, ['panic: planted'])
  assert.deepEqual([blocks[0].id, blocks[1].rows[0][0]], ['restart', '✗ restart'])
})

test('the mark, the exit code and JUnit agree, also after the result is stored', async () => {
  const results = fc.array(fc.constantFrom(...RESULTS), { minLength: 1, maxLength: 5 })
  const property = fc.property(results, fc.boolean(), (results, hasExit) => {
    const fresh = checkOf(results, hasExit ? { exits: [EXIT] } : {})
    const decision = decideCheck(fresh)
    const stored = parseCheck(JSON.stringify({ ...fresh, decision })).value
    assert.deepEqual(decideCheck(stored), decision)
    const [{ tone }, xml] = [checkDocument(stored).verdict, junitXml(stored)]
    assert.equal(tone === 'bad', decision.exitCode === 99)
    assert.equal(tone === 'bad', xml.includes('<failure'))
    if (tone !== 'good') return
    assert.ok(decision.exitCode === 0 && results.includes('passed') && !hasExit)
    assert.doesNotMatch(xml, /<error/)
  })
  await fc.assert(property, { seed: 1 })
})

const AGAINST = { name: 'main', sha: 'abc' }
const counts = (failed, runs) => ({ failed, runs })
/** A check in which one case passed, and a second has failed in these runs with this attribution. */
function checkWith(against, results = ['failed']) {
  const check = checkOf(['passed', 'failed'], { against: AGAINST })
  const runs = results.map((result) => ({ result, reason: null, folder: null }))
  Object.assign(check.cases[1], { against, runs })
  return check
}

test('a commit without failures needs no base, and one with lesser failures passes without a ✓', () => {
  const logged = [{ kind: 'logged-error', signature: 'error: refused', hasStack: false }]
  for (const lack of [
    { neverStarted: 'no member became ready' },
    { problem: 'no build' },
    { usableRuns: 0 },
  ]) {
    const more = { against: { ...AGAINST, ...lack } }
    const clean = checkOf(['passed'], more)
    const checks = [
      clean,
      { ...clean, cases: [{ ...clean.cases[0], shown: logged }] },
      checkOf(['passed', 'not-guaranteed'], more),
      checkOf(['passed', 'failed'], more),
    ]
    assert.deepEqual(
      checks.map(decideCheck).map(({ outcome, exitCode }) => `${outcome} ${exitCode}`),
      ['passed 0', 'unproven 0', 'unproven 0', 'failed 99'],
    )
  }
})

test('a finding of its runs denies a check the ✓, and is in its headline', () => {
  const decisionWith = (code) =>
    decideCheck(checkOf(['passed'], { warnings: [{ code, message: 'in 1 of 1 run, odd' }] }))
  assert.deepEqual(
    ['unheard-of', 'busy-machine']
      .map(decisionWith)
      .map(({ outcome, text }) => [outcome, /odd/.test(text)]),
    [
      ['inconclusive', true],
      ['passed', false],
    ],
  )
})

test('only a failure that is certainly known leaves the ✓', () => {
  const rates = { signature: null, commit: counts(1, 1), base: counts(1, 1) }
  const decisions = [
    { status: 'known' },
    { status: 'flaky' },
    { status: 'flaky', isProbable: true },
    { status: 'inconclusive' },
    { status: 'new' },
  ].map((one) => decideCheck(checkWith({ ...rates, ...one })))
  assert.deepEqual(
    decisions.map(({ outcome, exitCode }) => `${outcome} ${exitCode}`),
    ['passed 0', 'unproven 0', 'unproven 0', 'inconclusive 3', 'failed 99'],
  )
  assert.match(decisions[2].text, /only probably the same/)
})

test('the headline accounts for all the failed runs that the table counts', () => {
  const against = {
    status: 'inconclusive',
    signature: 'a',
    commit: counts(4, 18),
    base: counts(0, 18),
  }
  const results = [...Array(8).fill('failed'), ...Array(10).fill('passed')]
  assert.match(decideCheck(checkWith(against, results)).text, /4 of 18 runs.* 4 more in other ways/)
})

test('a commit whose own load keeps the case from being judged fails the check', () => {
  const check = checkWith({
    status: 'new',
    signature: 'cpu-overload',
    commit: counts(4, 4),
    base: counts(0, 4),
  })
  check.cases[1].result = 'inconclusive'
  assert.equal(decideCheck(check).exitCode, 99)
})

test('a stored decision is never recomputed', () => {
  const decision = decideCheck(checkOf(['passed']))
  assert.deepEqual(decisionOf({ ...checkOf(['failed']), decision }), decision)
})

test('a flaky failure of the random case denies the ✓ although another one is listed first', () => {
  const against = (status) => ({
    status,
    signature: status,
    commit: counts(1, 9),
    base: counts(0, 9),
  })
  const check = checkWith(against('known'), [])
  const failures = ['known', 'flaky'].map((status) => ({
    observed: status,
    quote: [],
    against: against(status),
  }))
  check.cases[1].random = { runs: 9, caveat: null, failures }
  assert.equal(decideCheck(check).outcome, 'unproven')
})

test('the random case needs a usable run, and for a failure one of the base, unless time ran out over a failure', () => {
  const decisionWith = (judged, usable, status) => {
    const against = status && { status, signature: 'x', commit: counts(9, 9), base: counts(0, 0) }
    const check = checkWith(against, [])
    const failures = against ? [{ observed: 'x', quote: [], against }] : []
    const random = { runs: 40, schedules: 30, judged, base: { usable }, caveat: null, failures }
    Object.assign(check.cases[1], { result: against ? 'failed' : 'passed', random })
    return decideCheck(check)
  }
  assert.deepEqual(
    [
      [25, 1],
      [0, 1],
      [25, 0],
      [0, 1, 'known'],
      [0, 0, 'flaky'],
      [0, 0, 'inconclusive'],
      [0, 2, 'new'],
    ].map((one) => decisionWith(...one).exitCode),
    [0, 1, 0, 1, 1, 3, 99],
  )
})

test('the headline locates and quotes the new failure, and not a worse one that is known', () => {
  const check = checkWith({
    status: 'new',
    signature: 'race: f',
    commit: counts(1, 1),
    base: counts(0, 1),
  })
  const shown = [
    { kind: 'exit', signature: 'exited: old', hasStack: true, quote: ['panic: old'] },
    {
      kind: 'race',
      signature: 'race: f',
      hasStack: true,
      quote: ['DATA RACE'],
      location: 'f.go:7',
    },
  ]
  Object.assign(check.cases[1], { signature: 'exited: old', shown })
  const { text, quote } = decideCheck(check)
  assert.deepEqual(quote, ['DATA RACE'])
  assert.match(text, /race: f, at f\.go:7/)
})

test('a check without a usable run exits with 1, unless a case failed', () => {
  const endedBy = (reason) => {
    const check = checkOf(['inconclusive'])
    const [one] = check.cases
    return { ...check, cases: [{ ...one, reason, runs: [{ ...one.runs[0], reason }] }] }
  }
  const unbuilt = { against: { ...AGAINST, problem: 'the build failed' } }
  const checks = [
    endedBy('cpu-shortage'),
    endedBy('incomplete'),
    endedBy('no-effect'),
    checkOf(['passed'], unbuilt),
    checkOf(['failed'], unbuilt),
  ]
  assert.deepEqual(
    checks.map((check) => decideCheck(check).exitCode),
    [1, 1, 3, 0, 99],
  )
})

test('a check does not advise a repeat for a change that its runs cannot show', () => {
  const advisesRepeat = (code) =>
    /repeat/.test(decideCheck(checkOf(['passed'], { warnings: [{ code, message: 'odd' }] })).text)
  assert.deepEqual(['default-changed', 'change-not-built', 'unheard-of'].map(advisesRepeat), [
    false,
    false,
    true,
  ])
})
