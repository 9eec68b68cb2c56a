import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { describe, test } from 'node:test'
import { parsePerfStat } from '../../../analysis/perf-stat/parse-perf-stat.ts'
import { perfRatios } from '../../../analysis/perf-stat/perf-stat.ts'

const TABLE = readFileSync(new URL('../../fixtures/saved/hybrid.txt', import.meta.url), 'utf8')

function values(...lines) {
  const { counters, unrecognized } = parsePerfStat(lines.join('\n'))
  assert.equal(unrecognized.count, 0)
  return Object.fromEntries(counters.map(({ event, value }) => [event, value]))
}

describe('the counters of a process on a hybrid CPU', () => {
  test('count each core type only for the time that the process ran on it', () => {
    const parsed = parsePerfStat(TABLE)
    assert.deepEqual(values(TABLE), { 'task-clock': 1000, cycles: 3.8e9, instructions: 7.3e9 })
    assert.ok(parsed.counters.every(({ countedShare }) => countedShare === 1))
    assert.equal(perfRatios(parsed).find(({ label }) => label === 'clock').value, '3.80 GHz')
  })

  test('take their running time from the line of their last metric', () => {
    const text = TABLE.replace(
      / +(\(\d+\.00%\))/g,
      '\n       #  0.10  stalled cycles per insn   $1',
    )
    assert.deepEqual(values(text), values(TABLE))
  })

  test('may have the core type after their name', () => {
    assert.deepEqual(values(TABLE.replace(/(cpu_\w+)\/(\w+)\//g, '$2 [$1]')), values(TABLE))
  })

  test('stay scaled up for multiplexing', () => {
    const text = TABLE.replaceAll('10.00%', ' 5.00%').replaceAll('90.00%', '45.00%')
    const { value, countedShare } = parsePerfStat(text).counters[1]
    assert.deepEqual([value, countedShare], [3.8e9, 0.5])
  })

  test('are corrected thread by thread in a live capture, by exact running times', () => {
    const { counters, threads } = parsePerfStat(
      [
        'a-1,1.00,msec,task-clock,1000000,100.00,,',
        'b-2,1.00,msec,task-clock,1000000,100.00,,',
        'a-1,1000,,cpu_atom/cycles/u,105000,10.00,,',
        'b-2,<not counted>,,cpu_atom/cycles/u,0,0.00,,',
        'a-1,3000,,cpu_core/cycles/u,895000,89.00,,',
        'b-2,500,,cpu_core/cycles/u,1000000,100.00,,',
      ].join('\n'),
    )
    assert.deepEqual(
      threads.map(({ counters }) => counters[1].value),
      [105 + 2685, 500],
    )
    assert.deepEqual([counters[1].value, counters[1].countedShare], [3290, 1])
  })

  test('are corrected interval by interval', () => {
    const interval = (time, atom, core) => [
      `${time},1000,,cpu_atom/cycles/,${atom}000,${atom}.00,,`,
      `${time},3000,,cpu_core/cycles/,${core}000,${core}.00,,`,
    ]
    const lines = [...interval('1.000000000', 10, 90), ...interval('2.000000000', 50, 50)]
    assert.deepEqual(values(...lines), { cycles: 2800 + 2000 })
  })

  test('are read from JSON, from Arm, and with modifiers in any place', () => {
    const json = (event, value, percent) =>
      `{"counter-value" : "${value}.000000", "unit" : "", "event" : "${event}", "event-runtime" : ${percent}000, "pcnt-running" : ${percent}.00}`
    for (const [small, big] of [
      ['armv8_cortex_a55/cycles/', 'armv8_cortex_a76/cycles/'],
      ['cpu_atom/cycles:u/', 'cpu_core/cycles:u/'],
      ['cpu_atom/cpu-cycles/:u', 'cpu_core/cpu-cycles/:u'],
    ])
      assert.deepEqual(values(json(small, 1000, 25), json(big, 3000, 75)), { cycles: 2500 })
  })

  test('include cache events that perf prints twice, and leave out lines with only a metric', () => {
    const more = `
             TopdownL1 (cpu_core)                 #     67.6 %  tma_backend_bound
                                                  #     23.4 %  tma_retiring             (90.00%)
             1,000      L1-dcache-loads                  #    3.904 G/sec                (10.00%)
             2,000      L1-dcache-loads                  #    2.251 G/sec                (90.00%)
`
    const text = TABLE.replace(/\n(?=\n +10\.0)/, more)
    assert.equal(values(text)['L1-dcache-loads'], 1900)
  })
})

describe('system-wide counters of a hybrid CPU', () => {
  test('are added, whatever their percentages', () => {
    for (const heading of ["'system wide'", "'CPU(s) 0-23'"])
      assert.equal(values(TABLE.replace("'./member'", heading)).cycles, 6e9)
  })

  test('are recognized without a heading', () => {
    const rows = (atom, core) => [
      `1000,,cpu_atom/cycles/,${atom},,`,
      `3000,,cpu_core/cycles/,${core},,`,
    ]
    const clock = '24.00,msec,cpu-clock,24000000,100.00,,'
    assert.equal(values(...rows('800,100.00', '800,100.00')).cycles, 4000)
    assert.equal(values(clock, ...rows('400,40.00', '600,60.00')).cycles, 4000)
    // Eight small cores and sixteen large ones.
    assert.equal(values(...rows('3200,40.00', '9600,60.00')).cycles, 4000)
  })
})

test('overlapping core types give a lower bound, unless the output says that it is system-wide', () => {
  const rows = [
    '4,000 cpu_atom/cycles/ (70.00%)',
    '10,000 cpu_core/cycles/ (80.00%)',
    '4,000 cpu_atom/instructions/ (70.00%)',
    '20,000 cpu_core/instructions/ (80.00%)',
    '100 cpu_atom/branches/ (40.00%)',
    '200 cpu_core/branches/ (50.00%)',
  ]
  const totals = (heading) =>
    parsePerfStat([heading, ...rows].join('\n')).counters.map(
      ({ value, isLowerBound }) => `${isLowerBound ? '≥ ' : ''}${value}`,
    )
  const heading = (what) => `Performance counter stats for '${what}' (3 runs):  # Monday`
  for (const first of ['', heading('./start')])
    assert.deepEqual(totals(first), ['≥ 10800', '≥ 18800', '≥ 140'])
  assert.deepEqual(totals(heading('system wide')), ['14000', '24000', '300'])
})

test('an Arm CPU with one type of core keeps its event names', () => {
  assert.deepEqual(values('7,,armv8_pmuv3_0/l1d_cache/,5,100.00,,'), {
    'armv8_pmuv3_0/l1d_cache/': 7,
  })
})
