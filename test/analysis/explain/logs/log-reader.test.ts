import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { START_S } from '../../../support/log-formats.ts'
import { factText, type ReadLogs, readLogs } from '../../../support/read-logs.ts'

const SUSPECT = '[INFO] memberlist: Suspect fir has failed, no acks received'
const at = (afterS: number, text: string): string =>
  `${new Date((START_S + afterS) * 1000).toISOString()} ${text}`
const read = (...lines: string[]): ReadLogs => readLogs({ all: lines.join('\n') })
const summary = ({ observations }: ReadLogs): string[] =>
  observations.map((one) => `${one.atS - START_S} ${one.observer} ${factText(one)}`)
const nomadLog = (name: string): string[] => [
  '==> Starting Nomad agent...',
  at(0, `[INFO] serf: EventMemberJoin: ${name}`),
  at(0, '[INFO] serf: EventMemberJoin: fir'),
  at(5, SUSPECT),
]

describe('the log reader', () => {
  test('takes the first join after a start for the writer, also newest first', () => {
    for (const lines of [nomadLog('ash'), nomadLog('ash').reverse()]) {
      assert.deepEqual(summary(read(...lines)), [
        '0 all started',
        '0 all self ash',
        '0 all membership ash alive',
        '0 all membership fir alive',
        '5 all suspicion fir',
      ])
    }
  })

  test('does not take a later join for the writer', () => {
    const { observations } = read(
      '==> Starting Nomad agent...',
      at(0, SUSPECT),
      at(9, 'serf: EventMemberJoin: fir'),
    )
    assert.deepEqual(
      observations.map(({ kind }) => kind),
      ['started', 'suspicion', 'membership'],
    )
  })

  test('separates concatenated logs', () => {
    const { observations } = read(...['ash', 'elm', 'ash'].flatMap(nomadLog))
    assert.deepEqual(
      observations.filter(({ kind }) => kind === 'suspicion').map(({ observer }) => observer),
      ['all', 'all#2', 'all'],
    )
  })

  test('keeps apart hosts whose containers have the same name', () => {
    const line = `consul-1 | ${at(0, SUSPECT)}`
    assert.deepEqual(summary(readLogs({ ash: line, elm: line })), [
      '0 ash suspicion fir',
      '0 elm suspicion fir',
    ])
  })

  test("corrects a journal's local time by the lines that have both times", () => {
    const result = read(
      "Mar  9 12:00:00 ash consul[1]: Node name: 'ash'",
      `Mar  9 12:00:03 ash consul[1]: ${at(3, SUSPECT)}`,
    )
    assert.deepEqual(summary(result), ['0 ash self ash', '3 ash suspicion fir'])
  })

  test('continues across midnight and New Year', () => {
    for (const [before, after] of [
      ['23:59:59', '00:00:01'],
      ['Dec 31 23:59:59', 'Jan  1 00:00:01'],
    ]) {
      const [first, second] = read(`${before} ${SUSPECT}`, `${after} ${SUSPECT}`).observations
      assert.equal(Number(second?.atS) - Number(first?.atS), 2)
    }
  })

  test('reads a multi-line join error once, and joins partial CRI lines', () => {
    const result = read(
      at(0, '[WARN] agent: Join failed: 1 error occurred:'),
      '\t* Failed to join 10.0.0.4: EOF',
      at(4, `stderr P ${SUSPECT.slice(0, 28)}`),
      at(4, `stderr F ${SUSPECT.slice(28)}`),
    )
    assert.deepEqual(summary(result), ['0 all stream 10.0.0.4 closed join', '4 all suspicion fir'])
    assert.deepEqual(
      result.observations.map(({ ref }) => ref.line),
      [2, 3],
    )
  })

  test('accounts for every line, and groups unknown warnings', () => {
    const unknown = [1, 2, 3].map((n) =>
      at(n, `[WARN] memberlist: Odd peer 10.0.0.${n} token=hunter2`),
    )
    const unrelated = Array.from({ length: 700 }, (_, n) => at(n, '[INFO] agent: Synced'))
    const [coverage] = read(at(0, SUSPECT), ...unknown, ...unrelated).coverage
    assert.partialDeepStrictEqual(coverage, {
      read: 704,
      understood: 1,
      skipped: { unrecognized: 3, unrelated: 700 },
      unrecognized: [
        { count: 3, example: { line: 2, text: 'Odd peer 10.0.0.1 token=[redacted]' } },
      ],
      fromS: START_S,
      toS: START_S + 699,
    })
    assert.deepEqual(coverage?.warnings, [])
  })

  test('judges the log level across rotated files', () => {
    const { coverage } = readLogs({
      'a.log': at(9, '[WARN] serf: Shutdown without a Leave'),
      'a.log.1': at(0, SUSPECT),
    })
    assert.deepEqual(
      coverage.flatMap(({ warnings }) => warnings),
      [],
    )
  })

  test('attributes continuation lines and other spellings to the same host', () => {
    const result = read(
      at(0, 'ash serf[1]: [WARN] agent: Join failed: 1 error occurred:'),
      '    * Failed to join 10.0.0.4: EOF',
      at(1, `ASH serf[1]: ${SUSPECT}`),
    )
    assert.deepEqual(summary(result), ['0 ash stream 10.0.0.4 closed join', '1 ash suspicion fir'])
  })

  const blindSpots = {
    'no timestamps': SUSPECT,
    'warnings only': at(0, '[WARN] serf: Shutdown without a Leave'),
    'Alertmanager at info level': at(0, 'level=info msg="gossip settled; proceeding"'),
    'an overlong line': at(0, SUSPECT + 'x'.repeat(2 ** 16)),
    'lost line breaks': `${at(0, '[INFO] serf: EventMemberJoin: fir')} ${at(1, SUSPECT)}`,
    'truncated JSON': '[{"line":"a"},{"line":"b',
  }
  for (const [name, text] of Object.entries(blindSpots)) {
    test(`reports a blind spot for ${name}`, () => {
      assert.deepEqual(
        read(text).coverage[0]?.warnings.map(({ isBlindSpot }) => isBlindSpot),
        [true],
      )
    })
  }
})
