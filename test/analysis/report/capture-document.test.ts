import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { captureDocument } from '../../../analysis/report/capture-document.ts'
import { flawed } from '../../support/flawed-runs.ts'
import { outlineOf, partIds, rowsIn, saidIn, warningsIn } from '../../support/in-document.ts'
import { samplePerfStat } from '../../support/sample-perf-stat.ts'
import { sampleProfile } from '../../support/sample-profile.ts'

describe('the document of a capture', () => {
  test('names the target, the tool and the duration', () => {
    const { title, about, verdict } = captureDocument(samplePerfStat())
    assert.equal(title, 'Counters for 127.0.0.1:9000')
    assert.deepEqual(about, [
      '20261123-021949-perf-stat-ab12',
      'pid 50, started by swimbench',
      'perf 6.1.187 stat',
      '5 s',
    ])
    assert.equal(verdict, undefined)
  })

  test("leads with a member's crash report or violation", () => {
    const tones = ['thread-crash', 'violation', 'wrong-member-list'].map((kind) => {
      const { crashes, violations, warnings } = flawed(kind)
      return captureDocument({ ...samplePerfStat(), crashes, violations, warnings }).verdict?.tone
    })
    assert.deepEqual(tones, ['bad', 'bad', 'bad'])
  })

  test('has the results first, then the overhead, and warnings last', () => {
    const document = captureDocument(sampleProfile())
    assert.deepEqual(outlineOf(document), [
      'text',
      'graph',
      'breakdown-wall',
      'sampling',
      'cost',
      'warnings',
    ])
    assert.deepEqual(rowsIn(document, 'Measurement overhead'), [
      ['CPU', '8.00 %', '17.0 %'],
      ['RTT p50', '50.0 µs', '51.0 µs'],
    ])
  })

  test('with updates, divides the counters and the time of each profiled member by their number', () => {
    const updates = { rate: 2, bytes: 64, published: 10 }
    const [clock, switches] = rowsIn(captureDocument(samplePerfStat({ updates })), 'Counters')
    assert.deepEqual([clock?.[3], switches?.[3]], ['500 µs', '2.20'])
    const { profile } = sampleProfile()
    const views = profile.views.map((view) => ({ ...view, unit: 'seconds' as const, busy: 0.4 }))
    const record = sampleProfile({ updates, profile: { ...profile, views, members: 4 } })
    assert.match(saidIn(captureDocument(record)), /10 ms per update/)
  })

  test('omits overhead that was not measured', () => {
    assert.ok(!partIds(captureDocument(samplePerfStat({ cost: null }))).includes('cost'))
    const { cost } = samplePerfStat()
    const silent = cost && { ...cost, rttP50S: { control: null, watched: null } }
    const document = captureDocument(samplePerfStat({ cost: silent }))
    assert.equal(rowsIn(document, 'Measurement overhead').length, 1)
  })

  test('shows warnings and how the capture ended', () => {
    const document = captureDocument(
      samplePerfStat({
        outcome: 'target-ended',
        warnings: [{ code: 'x', message: 'it was idle', advice: 'wait' }],
        target: { pid: 7, address: null, command: 'node x.js', startedByUs: false },
      }),
    )
    assert.equal(document.title, 'Counters for process 7')
    assert.equal(document.about[1], 'pid 7: node x.js')
    assert.deepEqual(document.verdict, {
      tone: 'attention',
      text: 'The capture ended early because the process exited.',
    })
    assert.deepEqual(warningsIn(document), ['it was idle'])
  })

  test("leaves the details of a clinic capture to clinic's own page", () => {
    const { perfStat: _, ...rest } = samplePerfStat()
    const clinic = { view: 'doctor', page: 'agent.clinic-doctor.html' } as const
    const document = captureDocument({ ...rest, kind: 'clinic', clinic })
    assert.equal(document.title, 'clinic doctor for 127.0.0.1:9000')
    assert.deepEqual(outlineOf(document), ['cost'])
  })
})

test('the headline of a capture follows its worst trouble', () => {
  const dropped = { warnings: [{ code: 'members-dropped', message: 'a froze', advice: null }] }
  const troubles = [
    { exits: flawed('exit').exits, outcome: 'target-ended' },
    { exits: flawed('exit-on-stop').exits },
    { violations: flawed('race').violations, ...dropped },
    dropped,
    { outcome: 'interrupted' },
  ]
  assert.deepEqual(
    troubles.map((one) => captureDocument({ ...samplePerfStat(), ...one }).verdict?.tone),
    ['bad', 'bad', 'bad', 'attention', 'attention'],
  )
})

test('a death under added load is one warning, and no headline', () => {
  const message = 'a froze under our load'
  const warnings = ['added-load', 'members-dropped'].map((code) => ({
    code,
    message,
    advice: null,
  }))
  const document = captureDocument({ ...samplePerfStat(), warnings })
  assert.equal(document.verdict, undefined)
  assert.equal(JSON.stringify(document).split(message).length - 1, 1)
})
