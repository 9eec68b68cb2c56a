/** Building blocks for tests that put the same input on either side of a threshold. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Observation } from '../../analysis/records/observation.ts'
import { type Fact, logged } from './planted-observations.ts'

/** `answers`: the expected answer for each value, at least two different ones. */
export function threshold(
  name: string,
  answer: (value: number) => unknown,
  answers: Readonly<Record<number, unknown>>,
): void {
  test(name, async () => {
    const actual = []
    for (const value of Object.keys(answers)) actual.push([value, await answer(Number(value))])
    assert.deepEqual(Object.fromEntries(actual), answers)
  })
}

export function times<T>(count: number, make: (index: number) => T | T[]): T[] {
  return Array.from({ length: count }, (_, index) => make(index)).flat() as T[]
}

export function captured(atS: number, observer: string, fact: Fact, subject = ''): Observation {
  return { ...logged(atS, observer, fact, subject), ref: { source: 'a.pcap', packet: 1 } }
}

type Of<Kind> = Extract<Observation, { kind: Kind }>

export function probe(outcome: Of<'probe'>['outcome'], rttS?: number): Fact {
  return { kind: 'probe', outcome, rttS }
}

export function stream(
  outcome: Of<'stream'>['outcome'],
  purpose: Of<'stream'>['purpose'] = 'sync',
): Fact {
  return { kind: 'stream', outcome, purpose }
}
