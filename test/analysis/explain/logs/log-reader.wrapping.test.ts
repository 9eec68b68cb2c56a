import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { diagnose } from '../../../../analysis/explain/diagnose.ts'
import { ObservationStore } from '../../../../analysis/explain/observation-store.ts'
import {
  COLLECTORS,
  ENCODINGS,
  type Entry,
  type Line,
  PROGRAMS,
  RUNTIMES,
  START_S,
} from '../../../support/log-formats.ts'
import { factText, type ReadLogs, readLogs } from '../../../support/read-logs.ts'

const SEED = 7946
const HOSTS = ['ash', 'birch-2', 'cedar', 'elm']
/** `%` is the peer. */
const MESSAGES = [
  ['info', 'Suspect % has failed, no acks received', 'suspicion %'],
  [
    'info',
    'Marking % as failed, suspect timeout reached (2 peer confirmations)',
    'membership % 2 isTimeout dead',
  ],
  ['warn', 'Refuting a suspect message (from: %)', 'refutation % suspect'],
  ['warn', 'Was able to connect to % over TCP but UDP probes failed', 'probe % tcp-only'],
  ['error', 'Push/Pull with % failed: EOF', 'stream % closed sync'],
  [
    'error',
    'discarding stream with unacceptable label "a": from=192.0.2.9:4000',
    'rejection 192.0.2.9 label',
  ],
] as const

const entries = fc.uniqueArray(
  fc
    .tuple(fc.nat(600), fc.shuffledSubarray(HOSTS, { minLength: 2 }), fc.constantFrom(...MESSAGES))
    .map(([afterS, [host = '', peer = ''], [level, message, fact]]) => ({
      atS: START_S + afterS,
      host,
      level,
      message: message.replace('%', peer),
      fact: fact.replace('%', peer),
    })),
  { minLength: 1, maxLength: 12, selector: ({ atS }) => atS },
)
const oneOf = <Value>(table: Readonly<Record<string, Value>>): fc.Arbitrary<Value> =>
  fc.constantFrom(...Object.values(table))
const written = (all: readonly Entry[], program: (entry: Entry) => string): Line[] =>
  all.map((entry) => ({ ...entry, text: program(entry) }))

function answer({ observations, coverage }: ReadLogs): unknown {
  const store = new ObservationStore()
  for (const observation of observations) store.add(observation)
  const { status, members, suspicions, findings } = diagnose(store, coverage)
  return {
    status,
    members,
    suspicions: suspicions.length,
    findings: findings.map(({ cause, member, isCertain }) => [cause, member, isCertain]).sort(),
  }
}

describe('the same log entries', () => {
  for (const [name, collect] of Object.entries(COLLECTORS)) {
    test(`give the same observations through ${name}`, async () => {
      const property = fc.property(
        entries,
        oneOf(PROGRAMS),
        oneOf(RUNTIMES),
        oneOf(ENCODINGS),
        fc.integer({ min: 7, max: 900 }),
        (all, program, wrap, encode, chunkBytes) => {
          const text = collect(written(all, program).map((line) => ({ ...line, text: wrap(line) })))
          assert.deepEqual(
            readLogs({ export: encode(text) }, chunkBytes)
              .observations.map((one) => [one.atS, one.observer, factText(one)])
              .sort(),
            all.map(({ atS, host, fact }) => [atS, host, fact]).sort(),
            text,
          )
        },
      )
      await fc.assert(property, { seed: SEED, numRuns: 30 })
    })
  }

  test('give the same diagnosis in any order, split into files that overlap', async () => {
    const property = fc.property(
      entries,
      oneOf(COLLECTORS),
      oneOf(COLLECTORS),
      fc.nat(12),
      fc.nat(12),
      (all, first, second, cut, overlap) => {
        const lines = written(all, PROGRAMS.consul)
        const byHost = Map.groupBy(
          lines.toSorted((a, b) => a.atS - b.atS),
          ({ host }) => `${host}.log`,
        )
        const clean = Array.from(byHost, ([path, own]) => [
          path,
          own.map(({ text }) => text).join('\n'),
        ])
        assert.deepEqual(
          answer(
            readLogs({ one: first(lines.slice(0, cut + overlap)), two: second(lines.slice(cut)) }),
          ),
          answer(readLogs(Object.fromEntries(clean))),
        )
      },
    )
    await fc.assert(property, { seed: SEED, numRuns: 100 })
  })
})
