import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { profileDiffOf } from '../../../../analysis/compare/changes/function-changes.ts'
import { trialChanges } from '../../../../analysis/compare/changes/trial-changes.ts'
import { changesOf, rowsOf } from '../../../../analysis/compare/judgement/rows.ts'
import { compareSides } from '../../../../analysis/compare/metrics/compare-sides.ts'
import {
  comparisonDocument,
  storedComparisonDocument,
} from '../../../../analysis/compare/report/comparison-document.ts'
import { decisionOf } from '../../../../analysis/compare/report/comparison-verdict.ts'
import { renderMarkdown } from '../../../../analysis/documents/render/markdown.ts'
import { renderPage } from '../../../../analysis/documents/render/page.ts'
import { shortForm } from '../../../../analysis/documents/short-form.ts'
import { parseComparison } from '../../../../analysis/records/comparison.ts'
import { parseExplanation } from '../../../../analysis/records/explanation.ts'
import { blocksIn } from '../../../support/in-document.ts'
import { sampleView } from '../../../support/sample-comparison.ts'
import { sampleExplanation, USUAL } from '../../../support/sample-explanation.ts'
import { normalFrom } from '../../../support/simulated-runs.ts'

const MIB = 2 ** 20
const found = (...given: Parameters<typeof sampleExplanation>) =>
  trialChanges(sampleExplanation(...given))
const namesOf = (changes) => changes.map(({ kind, name }) => `${kind} ${name}`)
const assertNear = (value, wanted, share = 0.03) =>
  assert.ok(Math.abs(value - wanted) <= share * wanted, `${value} is not ${wanted}`)

const PLANTED = {
  cpu: { ...USUAL.cpu, 'main;handle;validate;mix': 200 },
  syscalls: { ...USUAL.syscalls, getsockname: 2 },
  messages: { ...USUAL.messages, ping: [1, 96] as [number, number] },
  instructions: 60_000,
  memoryAt: (atS) => 4 * MIB + (37 * MIB * atS) / 60,
}

describe('untimed trials', () => {
  test('name each planted change with its amount, and nothing else', () => {
    const changes = found(PLANTED)
    assert.deepEqual(namesOf(changes), [
      'function mix',
      'metric cpu.instructions',
      'syscall getsockname',
      'message ping',
      'metric memory.growth',
    ])
    const [busy, instructions, call, message, growth] = changes
    assert.deepEqual([busy?.base, busy?.caller, busy?.per], [0, 'validate', 'cycle'])
    assertNear(busy?.candidate, 200e-6, 0.25)
    assertNear(instructions?.candidate, 60_000)
    assertNear(call?.candidate, 2)
    assertNear(message?.candidate, 96)
    assert.deepEqual(message?.bytesEach, { base: 32, candidate: 96 })
    assertNear(growth?.candidate, 37 * MIB)
    assert.ok(changes.every(({ verdict }) => verdict === 'regression'))
    const undone = found({}, { base: PLANTED })
    assert.deepEqual(namesOf(undone), namesOf(changes))
    assert.ok(undone.every(({ verdict }) => verdict === 'improvement'))
  })

  test('claim something in at most 1 % of no-ops', () => {
    const seeds = Array.from({ length: 300 }, (_, seed) => seed)
    assert.ok(seeds.filter((seed) => found({}, { seed }).length > 0).length <= 3)
  })

  test('find a function although it is far slower in a few members', () => {
    const explanation = sampleExplanation({ cpu: PLANTED.cpu })
    for (const [member] of explanation.candidate) {
      const planted = member?.cpu?.samples.at(-1) ?? [0, 0, 0]
      planted[1] *= 5
      planted[2] *= 5
    }
    assert.deepEqual(namesOf(trialChanges(explanation)), ['function mix'])
  })

  test('find a function although perf missed it in one member', () => {
    const explanation = sampleExplanation({ cpu: { ...USUAL.cpu, 'main;handle;mix': 600 } })
    explanation.candidate[1]?.[0]?.cpu?.samples.pop()
    assert.deepEqual(namesOf(trialChanges(explanation)), ['function mix'])
  })

  test('charge kernel time to the own function that caused it', () => {
    const cpu = { ...USUAL.cpu, 'main;send;[sendto]': 400 }
    assert.deepEqual(namesOf(found({ cpu })), ['function send'])
  })

  test('report neither a renamed nor an inlined function', () => {
    const { 'main;handle;parse': parse = 0, ...rest } = USUAL.cpu
    assert.deepEqual(found({ cpu: { ...rest, 'main;handle;decode': parse } }), [])
    assert.deepEqual(found({ cpu: { ...rest, 'main;handle': 60 + parse } }), [])
  })

  test('take neither one jump nor a heap that fills on both sides for a leak', () => {
    assert.deepEqual(found({ memoryAt: (atS) => (atS > 8 ? 12 : 4) * MIB }), [])
    const filling = (rate) => ({ memoryAt: (atS) => (4 + rate * atS) * MIB })
    assert.deepEqual(found(filling(0.12), { base: filling(0.1) }), [])
  })

  test('need a change in both clusters', () => {
    const explanation = sampleExplanation(PLANTED)
    const [planted = []] = explanation.candidate
    const [usual = []] = explanation.base
    assert.deepEqual(trialChanges({ ...explanation, candidate: [planted, usual] }), [])
    assert.deepEqual(trialChanges({ ...explanation, candidate: [planted] }), [])
  })

  test('claim nothing when only the count of cycles is off, and count per second without it', () => {
    const explanation = sampleExplanation({})
    for (const { syscalls } of explanation.candidate.flat())
      Object.assign(syscalls ?? {}, { cycles: 50 })
    assert.deepEqual(trialChanges(explanation), [])
    const [call] = found({ syscalls: PLANTED.syscalls, cyclesPerS: null })
    assert.equal(call?.per, 'second')
    assertNear(call?.candidate, 20)
  })

  test('compare totals when only one side has message types', () => {
    assert.deepEqual(found({ messages: { UDP: [2, 28] } }), [])
    const [more] = found({ messages: { UDP: [3, 28] } })
    assert.deepEqual([more?.name, more?.unit], ['UDP', 'count'])
  })

  test('are judged alike after being stored, and give a flame graph', () => {
    const explanation = sampleExplanation(PLANTED)
    const stored = parseExplanation(JSON.stringify(explanation))
    assert.ok(stored.ok)
    assert.deepEqual(trialChanges(stored.value), trialChanges(explanation))
    assert.equal(profileDiffOf(stored.value)?.functions[0]?.frame.name, 'mix')
    const findings = { ...sampleView({ change: 0 }), profiles: profileDiffOf(stored.value) }
    const assets = { echarts: '', reportScript: '', flameGraphScript: 'drawGraph()' }
    assert.match(
      renderPage(comparisonDocument(findings), assets),
      /id="profiles">.*"mix".*drawGraph/s,
    )
    assert.equal(parseExplanation('{"schemaVersion":2}').ok, false)
  })
})

/** `metrics` has the candidate's factor and the spread of each. */
function compared(metrics: Record<string, [number, number]>, seed = 1, design = 'interleaved') {
  const normal = normalFrom(seed)
  const [base, candidate] = [0, 1].map((power) => ({
    label: `side ${power}`,
    runs: Array.from({ length: 6 }, (_, block) => ({
      id: `${power}-${block}`,
      block,
      startedAt: null,
      bareRttP50S: null,
      values: Object.fromEntries(
        Object.entries(metrics).map(([id, [factor, spread]]) => [
          id,
          factor ** power * Math.exp(spread * normal()),
        ]),
      ),
    })),
  }))
  const primary = ['rtt.p50', 'rtt.p99']
  return compareSides(
    base,
    candidate,
    { margin: 0.05, primary, normalizeBy: 'none', design, seed },
    {},
  )
}

function withChanges(comparison, trials?) {
  return {
    ...comparison,
    changes: changesOf({ ...comparison, changes: trials && trialChanges(trials) }),
  }
}

const OTHERS = ['rtt.p90', 'rtt.p95', 'rtt.mean', 'lag.p50', 'cpu.perAgent', 'memory.perAgent']
const NO_OP = {
  ...Object.fromEntries(OTHERS.map((id) => [id, [1, 0.1] as [number, number]])),
  ...({ 'rtt.p50': [1, 0.005], 'rtt.p99': [1, 0.3] } as Record<string, [number, number]>),
}

describe('the changes of a comparison', () => {
  test('include a precise change of a secondary metric after six blocks', () => {
    const { metrics, changes = [] } = withChanges(
      compared({ ...NO_OP, 'memory.perAgent': [0.253, 0.002] }),
    )
    assert.deepEqual(namesOf(changes), ['metric memory.perAgent'])
    assertNear(changes[0]?.candidate, 0.253)
    assert.equal(metrics.find(({ metric }) => metric === 'memory.perAgent')?.verdict, 'improvement')
  })

  test('lead with a leak, and not with the CPU time that it takes', () => {
    const leaking = compared({ ...NO_OP, 'cpu.perAgent': [2, 0.002], 'growth.threads': [9, 0.002] })
    const rows = rowsOf(withChanges(leaking, sampleExplanation({ cpu: PLANTED.cpu })))
    assert.deepEqual(
      rows.slice(0, 3).map(({ id }) => id),
      ['growth.threads', 'cpu.perAgent', 'mix'],
    )
  })

  test('name a traced leak in the headline, before its CPU time and beside its RTT', () => {
    const leak = sampleExplanation({ memoryAt: PLANTED.memoryAt })
    const judged = [1, 1.2].map((rtt) =>
      withChanges(
        compared({ ...NO_OP, 'rtt.p50': [rtt, 0.002], 'cpu.perAgent': [2, 0.002] }),
        leak,
      ),
    )
    assert.deepEqual(
      judged.map((one) => rowsOf(one)[0].id),
      ['memory.growth', 'rtt.p50'],
    )
    for (const one of judged) assert.equal(decisionOf(one).sentence.match(/37\.\d\sMiB/g).length, 1)
  })

  test('lead with the larger of RTT and CPU time, unless the user named the metrics', () => {
    const leading = (cpu: number, bounded?: string[]) => {
      const both = compared({ ...NO_OP, 'rtt.p50': [0.8, 0.002], 'cpu.perAgent': [cpu, 0.002] })
      return rowsOf(withChanges({ ...both, options: { ...both.options, bounded } }))[0].id
    }
    assert.deepEqual(
      [leading(0.3, ['rtt.p99']), leading(0.9, ['rtt.p99']), leading(0.3), leading(3, ['rtt.p99'])],
      ['cpu.perAgent', 'rtt.p50', 'rtt.p50', 'cpu.perAgent'],
    )
  })

  test('ask to confirm a higher CPU use only if the RTT has not regressed too', () => {
    const asksToConfirm = (rtt: number) => {
      const both = compared({ ...NO_OP, 'rtt.p50': [rtt, 0.002], 'cpu.perAgent': [3, 0.002] })
      const judged = withChanges({ ...both, options: { ...both.options, bounded: ['rtt.p99'] } })
      return JSON.stringify(decisionOf(judged)).includes('--primary cpu.perAgent')
    }
    assert.deepEqual([asksToConfirm(1), asksToConfirm(1.2)], [true, false])
  })

  test('name a saving beside a regression only if it is the larger', () => {
    const percentages = (cpu: number) => {
      const both = compared({ ...NO_OP, 'rtt.p50': [1.2, 1e-5], 'cpu.perAgent': [cpu, 1e-5] })
      return decisionOf(withChanges(both)).sentence.match(/[\d.]+(?= % s?lower)/g)
    }
    assert.deepEqual([percentages(0.3), percentages(0.9)], [['20.0', '70.0'], ['20.0']])
  })

  test('leave out a system call that only replaces another of its family', () => {
    const changed = (syscalls) =>
      trialChanges(sampleExplanation({ syscalls }, { base: { syscalls: { write: 2.6 } } })).map(
        ({ name, verdict }) => `${name} ${verdict}`,
      )
    assert.deepEqual(changed({ write: 0.6, sendto: 2.2 }), [])
    assert.deepEqual(changed({ write: 0.6, sendto: 4 }), ['sendto regression'])
    assert.deepEqual(changed({ write: 0.6, sendmmsg: 0.5 }), ['write improvement'])
    assert.deepEqual(changed({ write: 0.6, fsync: 1 }), ['write improvement', 'fsync regression'])
  })

  test('have a false secondary metric in at most 0.5 % of no-ops', () => {
    const seeds = Array.from({ length: 400 }, (_, seed) => seed)
    const wrong = seeds.filter((seed) =>
      withChanges(compared(NO_OP, seed)).changes?.some(({ name }) => OTHERS.includes(name)),
    )
    assert.ok(wrong.length <= 2, String(wrong))
  })

  test('have a false primary metric in at most 5 % of no-ops, although both are noisy', () => {
    const noisy = { 'rtt.p50': [1, 0.3], 'rtt.p99': [1, 0.3] }
    const seeds = Array.from({ length: 400 }, (_, seed) => seed)
    const wrong = seeds.filter((seed) => withChanges(compared(noisy, seed)).changes?.length)
    assert.ok(wrong.length <= 20, String(wrong.length))
  })

  test('do not blame the subject for the machine', () => {
    const drifted = {
      ...NO_OP,
      'rtt.p99': [1, 0.005],
      'cpu.perAgent': [1.1, 0.001],
      'bareRtt.p50': [2, 0.001],
    }
    assert.deepEqual(withChanges(compared(drifted, 1, 'recorded')).changes, [])
    assert.deepEqual(namesOf(withChanges(compared(drifted)).changes), ['metric cpu.perAgent'])
  })

  test('are all in the summary and the comment, also when read back', () => {
    const judged = withChanges(
      compared({ ...NO_OP, 'memory.perAgent': [1.23, 0.002] }),
      sampleExplanation(PLANTED),
    )
    const stored = parseComparison(JSON.stringify(judged))
    assert.ok(stored.ok)
    assert.deepEqual(stored.comparison.changes, judged.changes)
    const document = storedComparisonDocument(stored.comparison)
    const lines = blocksIn(document, 'facts').flatMap(({ facts }) => facts)
    const wanted = [
      /^CPU mix \(called from validate\): 0 → \d+ µs per probe cycle$/,
      /^CPU instructions: [\d,]+ → [\d,]+ per probe cycle$/,
      /^Syscalls getsockname: 0 → [12]\.\d+ per probe cycle$/,
      /^Messages ping: 32 B → 96 B per probe cycle \(32 B → 96 B each\)$/,
      /^Memory memory growth: .* → 37\.\d MiB per minute$/,
    ]
    assert.equal(lines.length, wanted.length)
    for (const [at, line] of lines.entries()) assert.match(line.join(' '), wanted[at])
    const [{ rows }] = blocksIn(shortForm(document), 'table')
    assert.equal(rows.filter((row) => row[3].tone === 'bad').length, judged.changes.length)
    assert.match(renderMarkdown(document), /memory per agent .*\+2[23]\.\d %/)
    assert.equal(document.verdict?.tone, 'bad')
    assert.match(renderMarkdown(document), /\| Syscalls \| getsockname/)
    assert.match(document.verdict?.text ?? '', /^memory growth .* 37\.\d\sMiB/)
    const changes = judged.changes.filter(({ name }) => name !== 'memory.growth')
    assert.match(
      decisionOf({ ...judged, changes }).sentence,
      /^mix \(called from validate\) takes \d+ µs more CPU time per probe cycle; /,
    )
  })
})
