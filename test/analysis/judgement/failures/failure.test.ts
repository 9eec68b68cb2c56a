import assert from 'node:assert/strict'
import { test } from 'node:test'
import { storedStatusOf } from '../../../../analysis/check/result.ts'
import { answersTo, likenessOf } from '../../../../analysis/judgement/failures/failure.ts'
import { isRewording } from '../../../../analysis/judgement/failures/rewording.ts'

const crash = (cause, hasStack = true) => ({
  kind: 'exit',
  signature: `exited: ${cause}`,
  hasStack,
})

test('two crashes are certainly the same only with a stack', () => {
  const split = { kind: 'missed-expectation', signature: 'not-converged: a', hasStack: false }
  assert.deepEqual(
    [
      likenessOf(crash('nil map in probe'), crash('nil map in probe')),
      likenessOf(crash('SIGSEGV', false), crash('SIGSEGV', false)),
      likenessOf(crash('nil map in probe'), crash('nil map in probeNode')),
      likenessOf(crash('SIGSEGV', false), crash('SIGABRT', false)),
      likenessOf(split, split),
    ],
    ['same', 'probably-same', 'probably-same', 'different', 'same'],
  )
})

test('a logged error is the same whether or not its varying name was folded', () => {
  const error = (text) => ({ kind: 'logged-error', signature: `error: ${text}`, hasStack: false })
  const folded = error('cannot reach the peer <name>')
  assert.deepEqual(
    [
      likenessOf(folded, error('cannot reach the peer alice')),
      likenessOf(folded, error('cannot write the snapshot')),
    ],
    ['same', 'different'],
  )
  assert.ok(answersTo(folded, 'cannot reach the peer alice'))
})

test('a failure that is only probably known is stored as flaky, which denies the ✓', () => {
  const known = { status: 'known', isSuspicious: false }
  assert.deepEqual([storedStatusOf(known), storedStatusOf(known, true)], ['known', 'flaky'])
})

test('a shared word does not make another error a rewording', () => {
  const logged = (signature) => [{ signature, count: 1 }]
  for (const [one, other, isSame] of [
    ['could not send packet', 'could not decrypt packet', false],
    ['dropping packet from peer', 'could not decrypt packet from peer', false],
    ['could not send UDP packet to peer #', 'could not decrypt UDP packet from peer #', false],
    ['UDP packet send failed', 'UDP packet decryption failed', false],
    ['failed to install the key: disk full', 'error rotating the key: disk full', false],
    ['failed to send ping', 'failed to send ack', false],
    ['failed to join', 'member table is corrupt after join, dropping every entry', false],
    ['could not send packet', 'error while sending a packet', true],
    ['could not send packet', 'failed to write datagram', true],
    ['could not send ping: connection refused', 'connection refused when sending ping', true],
    ['failed to decode packet header', 'malformed packet header', true],
    ['failed to send ping: #', 'gossip: failed to send UDP ping to #: #', true],
    ['dropping message: queue full', 'queue is full, message discarded', true],
    ['probe timed out', 'probe timeout', true],
    ['cannot decode', 'decoding failed', true],
  ] as const) {
    const both = [isRewording(logged(one), logged(other)), isRewording(logged(other), logged(one))]
    assert.deepEqual(both, [isSame, isSame], `${one} / ${other}`)
  }
})

test('a message is reworded only if it keeps its meaning and its frequency', () => {
  const logged = (signature, runs = 9, count = 4) => Array(runs).fill({ signature, count })
  const earlier = logged('memberlist: Failed to decode ping request')
  assert.deepEqual(
    [
      logged('memberlist: cannot parse the ping request'),
      logged('memberlist: Failed to write the snapshot'),
      logged('memberlist: join request lost its encryption key'),
      logged('memberlist: cannot parse the ping request', 2),
      logged('memberlist: cannot parse the ping request', 9, 40),
    ].map((now) => isRewording(now, earlier)),
    [true, false, false, false, false],
  )
})
