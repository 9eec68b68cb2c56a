import assert from 'node:assert/strict'
import { test } from 'node:test'
import { reachingCommand } from '../../../../analysis/cost/report/reaching-command.ts'

test('the scenario follows from the words in the name of the function or its file', () => {
  for (const [name, file, scenario] of [
    ['Foca::announce_to_down', 'src/lib.rs', 'partition'],
    ['(*Memberlist).Shutdown', 'memberlist.go', 'rolling-restart'],
    ['Confirm', 'suspicion.go', 'crash'],
    ['(*Memberlist).handleNack', 'net.go', 'loss'],
    ['countdown', 'util.go', 'churn'],
  ]) {
    const changed = [{ name, file, line: 1, ran: false }]
    const words = reachingCommand({ changed, timingCommand: 'swimbench compare a' }).split(' ')
    assert.deepEqual(words.slice(2, 5), ['a', '--scenario', scenario])
  }
})
