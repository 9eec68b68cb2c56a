import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import {
  maskLog,
  rememberEnvironment,
  rememberSecrets,
} from '../../../../harness/machine/credentials.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

/** Each file's path, its text around the secret, and the secret. */
const FILES = [
  ['project/.env', 'PORT=7946\nCLUSTER=staging-west\nDB_PASSWORD=%', 'walnut-harbor-1'],
  ['project/.env.local', '# local\r\nexport API_TOKEN="%" # mine\r\n', 'walnut harbor 2'],
  ['project/.envrc', "use flake\nexport MESH_SECRET='%'\n", 'walnut-harbor-3'],
  ['project/deploy/prod.env', 'db_password = %\n', 'wal#nut-harbor-4'],
  ['project/.env-test', '\ufeffDATABASE_URL=postgres://ada:%@db/app', 'walnut-harbor-5'],
  ['.env', 'PASSWORD=%', 'walnut-harbor-6'],
  ['beside/named.env', 'PASSWORD=%', 'walnut-harbor-7'],
]

test('the secrets of .env files are masked, and their other values are not', async (t) => {
  await using folder = await temporaryFolder()
  for (const [name, text, secret] of FILES) {
    mkdirSync(dirname(join(folder.path, name)), { recursive: true })
    writeFileSync(join(folder.path, name), text.replace('%', secret))
  }
  mkdirSync(join(folder.path, 'project/python.env'))
  execFileSync('mkfifo', [join(folder.path, 'project/.env.pipe')])
  const lines = () => FILES.map(([, , secret]) => maskLog(`joining with ${secret} now`))
  assert.doesNotMatch(lines().join(), /\*\*\*|redacted/)

  t.mock.method(process, 'cwd', () => join(folder.path, 'project'))
  rememberEnvironment()
  rememberSecrets(`./member --env-file=${folder.path}/beside/named.env`)
  assert.deepEqual(lines(), Array(FILES.length).fill('joining with *** now'))
  assert.equal(maskLog('staging-west on 7946'), 'staging-west on 7946')
})
