import assert from 'node:assert/strict'
import { test } from 'node:test'
import { mentionsEvents } from '../../../../harness/cluster/adapted/event-code.ts'

test('code that prints events is recognized in its usual forms', () => {
  for (const code of [
    '\0{"event":"ready"}\n\0',
    String.raw`echo "{\"event\": \"ready\"}"`,
    "print({ event: 'ready' })",
    "say(event='member', peer=peer)",
    "def emit(event): pass\nemit('ready')\nemit('member')",
    'json:"event"\0json:"peer,omitempty"',
  ])
    assert.equal(mentionsEvents(code), true, code)
})

test('other events and plain logs are no sign', () => {
  for (const code of [
    "socket.on('ready', (event) => log('member joined'))",
    '{"event": "peer_down", "member": 3}',
    'json:"event"',
  ])
    assert.equal(mentionsEvents(code), false, code)
})
