import assert from 'node:assert/strict'
import { test } from 'node:test'
import { EventWatch } from '../../../../harness/cluster/adapted/event-watch.ts'
import { withRecipe } from '../../../../harness/cluster/recipe/find-recipe.ts'
import { NEVER } from '../../../../harness/machine/wait.ts'
import { ObservedCommand } from '../../../../harness/subjects/observed-command.ts'

const READY = '{"event": "ready"}'
const HOUR_MS = 3_600_000
const listens = async () => {}

test('structured logs are no events, and only the first member waits', async () => {
  const observed = new ObservedCommand()
  observed.noteSilence(HOUR_MS)
  const watch = new EventWatch(observed)
  watch.take('{"level": 30, "event": "I am up"}')
  assert.equal(await watch.staysSilent(HOUR_MS, listens), true)
  assert.equal(observed.wasSilentFor(HOUR_MS + 1), false)
})

test('after one event, no member of the command is presumed silent', async () => {
  const observed = new ObservedCommand()
  const { misjudged } = observed
  const watch = new EventWatch(observed)
  const waiting = watch.staysSilent(HOUR_MS, listens)
  watch.take(READY)
  assert.equal(await waiting, false)
  assert.equal(await new EventWatch(observed).staysSilent(0, listens), false)
  assert.equal(misjudged.aborted, false)
})

test('a late event repeats the attempt, and another error does not', async () => {
  const observed = new ObservedCommand()
  const presumptions = []
  const request = { program: { observed }, needs: { nodes: 2 }, signal: NEVER }
  await withRecipe(request, async ({ signal: misjudged }) => {
    const watch = new EventWatch(observed)
    presumptions.push(await watch.staysSilent(0, listens))
    watch.take(READY)
    misjudged.throwIfAborted()
  })
  assert.deepEqual(presumptions, [true, false])
  let attempts = 0
  const fail = async () => assert.fail(`attempt ${++attempts}`)
  await assert.rejects(withRecipe(request, fail), /attempt 1/)
})

const LOGGED_READY = '{"level": "info", "event": "ready", "port": 9000}'
const PEER = '{"event": "member", "peer": "10.77.0.2:9000", "state": "alive"}'

for (const [lines, hasEvents] of [
  [[LOGGED_READY], false],
  [[LOGGED_READY, '{"event": "members", "count": 4}', '{"event": "member", "name": "a"}'], false],
  [['{"msg": "got", "body": {"event": "ready"}}', `received ${READY}`, PEER], false],
  [[LOGGED_READY, PEER], true],
  [['{"event": "ready", "port": 9000, "implementation": {"name": "mine"}}'], true],
]) {
  test(`${lines.join(' ')} ${hasEvents ? 'follows' : 'does not follow'} the contract`, async () => {
    const observed = new ObservedCommand()
    const watch = new EventWatch(observed)
    for (const line of lines) watch.take(line)
    assert.equal(await watch.staysSilent(0, listens), !hasEvents)
    assert.deepEqual([observed.hasEvents, observed.misjudged.aborted], [hasEvents, false])
  })
}
