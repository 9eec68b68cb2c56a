import assert from 'node:assert/strict'
import { test } from 'node:test'
import { alertmanager } from '../../../../harness/subjects/servers/alertmanager.ts'

test('a server is found under either name, by version and by path', async () => {
  const versions = {
    alertmanager: '0.35.1',
    'prometheus-alertmanager': '0.25.0',
    '/opt/am': '0.28.0',
  }
  const machine = {
    run: async (file) =>
      versions[file] && { code: 0, text: `alertmanager, version ${versions[file]} (` },
  }
  const versionAt = (place: string) => alertmanager.at(place).findVersion(machine)
  assert.equal(await alertmanager.findVersion(machine), '0.35.1')
  assert.equal(await versionAt('v0.25'), '0.25.0')
  assert.equal(await versionAt('/opt/am'), '0.28.0')
  await assert.rejects(versionAt('0.2'), /0\.35\.1 and 0\.25\.0/)
  await assert.rejects(versionAt('/opt/other'), { exitCode: 2 })
})
