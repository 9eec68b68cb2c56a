/** The log reader, seeded with every message table and every envelope. */
import assert from 'node:assert/strict'
import { COLLECTORS, type Entry, INVENTED, PROGRAMS, START_S } from '../../support/log-formats.ts'
import { MEMBER_LISTS, POD_LISTS, RING_PAGES } from '../../support/pasted-lists.ts'
import { readLogs } from '../../support/read-logs.ts'
import { fileText, target, withLines } from '../target.ts'

const ENTRY: Entry = { atS: START_S, host: 'ash', level: 'info', message: 'Suspect fir has failed' }
const LINES = Object.values(PROGRAMS).map((write) => ({ ...ENTRY, text: write(ENTRY) }))

/** Observation kinds from pasted lists, which do not identify an observer. */
const LISTED = ['listed', 'identity', 'ring', 'terminated']

export const log = target({
  samples: [
    fileText('test/fixtures/flapping/serf-4.log'),
    fileText('test/fixtures/swarm/node3.log'),
    ...Object.values({ ...COLLECTORS, ...INVENTED }).map((collect) => collect(LINES)),
    ...withLines(fileText('test/fixtures/log-messages.txt')),
  ],
  read: (input) => readLogs({ input }),
  holds: (result, input) => {
    assert.deepEqual(readLogs({ input }, 61), result, 'the result depends on the chunk size')
    for (const { atS, kind, observer, ref } of result.observations) {
      assert.notEqual(Math.abs(atS), Number.POSITIVE_INFINITY)
      assert.ok(observer !== '' || LISTED.includes(kind))
      assert.doesNotMatch(ref.text ?? '', /\p{Cc}/u)
    }
  },
})

export const list = target({
  samples: [MEMBER_LISTS, RING_PAGES, POD_LISTS].flatMap((lists) => Object.values(lists)),
  read: (input) => readLogs({ input }),
  holds: (result, input) => {
    assert.deepEqual(readLogs({ input }, 61), result, 'the result depends on the chunk size')
    for (const { atS, ref } of result.observations) {
      assert.notEqual(Math.abs(atS), Number.POSITIVE_INFINITY)
      assert.doesNotMatch(ref.text ?? '', /\p{Cc}/u)
    }
  },
})
