/** Unauthenticated streams evict each other and never block a new stream. Authenticated ones have their own limits. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import {
  Admission,
  STREAMS_MAX,
  STREAMS_PER_HOST_MAX,
  UNAUTHENTICATED_MAX,
} from '../../../agent/transport/admission.ts'

/** Fake streams for one `Admission`. Each records the reason for its failure, and then closes. */
function door() {
  const admission = new Admission()
  return {
    admission,
    stream(host = '10.0.0.1') {
      const stream = {
        host,
        reason: '',
        fail(reason: string) {
          stream.reason = reason
          admission.forget(stream)
        },
      }
      admission.add(stream)
      return stream
    },
  }
}

describe('an inbound stream', () => {
  test('that stays unauthenticated is evicted by newer ones, the oldest first', () => {
    const { stream } = door()
    const idle = Array.from({ length: 3 * UNAUTHENTICATED_MAX }, () => stream())
    const gone = idle.filter(({ reason }) => reason === 'too-many-strangers')
    assert.deepEqual(gone, idle.slice(0, 2 * UNAUTHENTICATED_MAX))
  })

  test('that has authenticated survives any number of unauthenticated ones', () => {
    const { admission, stream } = door()
    const member = stream()
    admission.admit(member)
    for (let stranger = 0; stranger < 3 * UNAUTHENTICATED_MAX; stranger++) stream()
    assert.equal(member.reason, '')
  })

  test('is subject to a limit per host and a total limit', () => {
    const { admission, stream } = door()
    const reasons = (count: number, hostOf: (index: number) => string) =>
      Array.from({ length: count }, (_, index) => {
        const one = stream(hostOf(index))
        admission.admit(one)
        return one
      })
    const ofOne = reasons(STREAMS_PER_HOST_MAX + 1, () => 'a')
    assert.deepEqual(
      ofOne.filter(({ reason }) => reason !== '').map(({ reason }) => reason),
      ['too-many-streams-of-a-host'],
    )
    const others = reasons(STREAMS_MAX, (index) => `${index}`)
    const refused = others.filter(({ reason }) => reason === 'too-many-streams')
    assert.equal(refused.length, STREAMS_PER_HOST_MAX)
    ofOne[0]?.fail('closed')
    assert.equal(reasons(1, () => 'a')[0]?.reason, '')
  })
})
