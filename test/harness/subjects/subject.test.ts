import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, test } from 'node:test'
import { changedFiles } from '../../../harness/subjects/fingerprint.ts'
import { findImplementation } from '../../../harness/subjects/registry.ts'
import { chooseSettings } from '../../../harness/subjects/settings.ts'
import { openSubject } from '../../../harness/subjects/subject.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

function write(folder, files) {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text, { mode: name.startsWith('bin/') ? 0o755 : 0o644 })
  }
}

const settingsOf = (spec, request) => chooseSettings(findImplementation(spec), request)

describe('the settings of a subject', () => {
  test("are not held to our agent's limits where the library derives them", () => {
    const changed = { probeIntervalMs: 100, suspicionMs: 10_000 }
    assert.equal(settingsOf('memberlist', { changed }).protocol.confirmationCount, 98)
    const slow = { changed: { probeIntervalMs: 10_000 } }
    const command = './mine {address} {seeds} {probeIntervalMs}'
    assert.equal(settingsOf(command, slow).protocol.probeIntervalMs, 10_000)
  })

  test('are still checked against each other beside a derived value that is out of bounds', () => {
    const changed = { probeIntervalMs: 100, probeTimeoutMs: 200, suspicionMs: 10_000 }
    assert.throws(() => settingsOf('memberlist', { changed }), {
      exitCode: 2,
      message: /^--probe-timeout \(200ms\)/,
    })
  })

  test('that conflict with a default name the given flag, and the one to add', () => {
    assert.throws(() => settingsOf('swimbench', { changed: { probeIntervalMs: 5000 } }), {
      suggestion: /^Change --probe-interval, or set --suspicion too/,
    })
  })

  test("that turn off what a preset's mechanism needs name the flags that turn the mechanism off", () => {
    for (const [changed, flags] of [
      [{ relayCount: 0 }, '--no-trust-closed-port'],
      [{ tcpPing: false }, '--no-trust-closed-port --pause-grace 0'],
      [{ nack: false }, '--no-trust-closed-port --witnesses 0'],
    ]) {
      assert.throws(() => settingsOf('swimbench', { preset: 'resilient', changed }), {
        suggestion: new RegExp(`or add ${flags}\\.$`),
      })
    }
  })

  test('take preferences only where the subject has them and the user did not choose', () => {
    const preferred = { probeIntervalMs: 10, suspicionMs: 5000 }
    assert.deepEqual(settingsOf('./mine {address} {seeds}', { preferred }).changed, [])
    assert.equal(settingsOf('memberlist', { preferred }).protocol.suspicionMs, 5000)
    // 5 s is not a multiple of 300 ms, so memberlist keeps its own multiplier.
    const { protocol } = settingsOf('memberlist', { preferred, changed: { probeIntervalMs: 300 } })
    assert.deepEqual([protocol.probeIntervalMs, protocol.suspicionMs], [300, 1200])
  })
})

describe('a fingerprint', () => {
  test('names the edited file, also behind a wrapper script or an import', async () => {
    await using folder = await temporaryFolder()
    const files = {
      'start.sh': 'bin/helper; exec python3 "$(dirname "$0")/member.py" "$@" >member.log',
      'member.py': 'from swim.wire import encode',
      'swim/wire.py': 'one',
      'bin/helper': 'one',
      'settings.toml': 'one',
    }
    write(folder.path, files)
    const command = 'sh start.sh --config=settings.toml --log member.log {address} {seeds}'
    const subject = await openSubject(command, { folder: folder.path })
    const before = await subject.fingerprint()
    write(folder.path, { 'member.log': 'output', 'README.md': 'text', 'other.py': 'unused' })
    assert.deepEqual(changedFiles(before, await subject.fingerprint()), [])
    for (const [name, text] of Object.entries(files)) {
      write(folder.path, { [name]: `${text} ` })
      assert.deepEqual(changedFiles(before, await subject.fingerprint()), [name])
      write(folder.path, { [name]: text })
    }
  })

  test('of our agent covers its source', async () => {
    assert.match((await (await openSubject()).fingerprint())['the agent'], /^[0-9a-f]{12}$/)
  })
})

test("an adapter opened in a checkout is that commit's, or else the current one in its place", async () => {
  await using folder = await temporaryFolder()
  const adapter = (name) =>
    `export default { name: '${name}', warmupMs: 7000, command: () => [import.meta.dirname + '/mine'] }`
  write(folder.path, { 'now/a.ts': adapter('now'), 'new/a.ts': adapter('new'), 'old/x': '' })
  const cwd = process.cwd()
  process.chdir(join(folder.path, 'now'))
  const opening = ['new', 'old'].map((at) =>
    openSubject('./a.ts', { folder: join(folder.path, at) }),
  )
  process.chdir(cwd)
  const member = { addresses: ['10.0.0.1:1'], join: [] }
  assert.deepEqual(
    (await Promise.all(opening)).map(({ program, warmupMs }) => [
      program.name,
      program.start(member).file,
      program.start(member).cwd,
      warmupMs,
    ]),
    [
      ['new', join(folder.path, 'new/mine'), join(folder.path, 'new'), 7000],
      ['now', join(folder.path, 'old/mine'), join(folder.path, 'old'), 7000],
    ],
  )
})
