import assert from 'node:assert/strict'
import { test } from 'node:test'
import { shortCommand } from '../../../analysis/capture/short-command.ts'

test('a command line fits a title', () => {
  const command = '/usr/bin/node --inspect /srv/app/server.js --port 80'
  assert.equal(shortCommand(command), 'node --inspect server.js --port 80')
  const long = shortCommand(`/usr/bin/node ${'/srv/app/server.js --port 80 '.repeat(20)}`)
  assert.equal(long.length, 60)
  assert.match(long, /^node server\.js .*…$/)
  assert.equal(shortCommand(''), '')
})
