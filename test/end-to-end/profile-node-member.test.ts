/** An ordinary user profiles a Node.js member in the virtual network. Root runs these tests as `nobody`. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { chmodSync, copyFileSync, existsSync, globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { findPackage } from '../../harness/machine/npm-package.ts'
import { BACKENDS } from '../../harness/profiles/backends.ts'
import { cli, ENTRY } from '../support/cli.ts'
import { networkMissing } from '../support/network-missing.ts'
import { backendMissing } from '../support/profiled-agent.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const MEMBER = fileURLToPath(new URL('../fixtures/profiled/member.mjs', import.meta.url))
const NOBODY = ['--reuid', '65534', '--regid', '65534', '--clear-groups', '--']
/** The checkout may be closed to other users, or namespaces may be. The tests then run as this user. */
const canBeNobody =
  spawnSync('setpriv', [
    ...[...NOBODY, 'unshare', '--map-root-user', '--net'],
    ...[process.execPath, '-e', 'fs.readFileSync(process.argv[1])', ENTRY],
  ]).status === 0

const PERF_MISSING = await backendMissing(BACKENDS.perf)
const ZERO_X_MISSING = await backendMissing(BACKENDS['0x'])

/** The member finds `./settings` only in its own working directory. */
const PLAIN_ADAPTER = `export default {
  name: 'planted',
  command: (member) => [${JSON.stringify(process.execPath)}, '-r', './settings', 'member.mjs', member.address, ...member.peers],
  environment: () => ({ PLAIN_LOG: '1' }),
  ready: /^listening/,
  patterns: { alive: /^(?<address>\\S+) joined/, dead: /^(?<address>\\S+) died/ },
}`

/** The runner's compile cache belongs to another user. */
const compiled = await temporaryFolder()
after(() => compiled[Symbol.asyncDispose]())
chmodSync(compiled.path, 0o777)

async function inProject(args, check, { settings = '', isNobody = canBeNobody } = {}) {
  await using folder = await temporaryFolder()
  const cwd = folder.path
  chmodSync(cwd, 0o777)
  copyFileSync(MEMBER, join(cwd, 'member.mjs'))
  writeFileSync(join(cwd, 'settings.js'), settings)
  writeFileSync(join(cwd, 'swimbench.adapter.ts'), PLAIN_ADAPTER)
  writeFileSync(join(cwd, 'start'), `#!/bin/sh\n'${process.execPath}' member.mjs "$@"\n`, {
    mode: 0o755,
  })
  const { code, stdout, stderr } = await cli([...args, '--nodes', '1', '--duration', '2s'], {
    cwd,
    under: isNobody ? ['setpriv', ...NOBODY] : [],
    environment: {
      HOME: cwd,
      XDG_CACHE_HOME: cwd,
      TMPDIR: cwd,
      COLUMNS: '200',
      ...(isNobody && { NODE_COMPILE_CACHE: compiled.path }),
    },
  })
  assert.equal(code, 0, stderr)
  check(stdout, cwd)
}

describe('a busy function in a Node.js member', { skip: await networkMissing() }, () => {
  for (const subject of ['.', './start {address} {seeds}']) {
    test(`is the top function of the inspector, which is the default for ${subject}`, async () => {
      await inProject(['flamegraph', subject, '--no-control', '--json'], (stdout) => {
        const { tool, profile, warnings } = JSON.parse(stdout)
        // The inspector samples wall-clock time, so on a busy machine a wait for a CPU outside JavaScript can lead.
        const { functions } = profile.views[0]
        const top = functions.find(({ name }) => name !== '(program)')
        assert.deepEqual(
          [tool.name, top.name],
          ['inspector', 'plantedChecksum'],
          JSON.stringify({ leading: functions.slice(0, 5), warnings }),
        )
        assert.ok(warnings.every(({ code }) => code !== 'inspector-open'))
      })
    })
  }

  test('is named by perf if the member handles SIGUSR1', { skip: PERF_MISSING }, async () => {
    const check = (stdout) => {
      const { tool, profile } = JSON.parse(stdout)
      assert.equal(tool.name, 'perf')
      assert.ok(profile.views[0].functions.some(({ name }) => name.includes('plantedChecksum')))
    }
    const project = { settings: "process.on('SIGUSR1', () => {})", isNobody: false }
    await inProject(['flamegraph', '.', '--no-control', '--json'], check, project)
  })

  test("is the top function of 0x, and the summary names 0x's page", {
    skip: ZERO_X_MISSING,
  }, async () => {
    await inProject(['flamegraph', '--backend', '0x'], (stdout, cwd) => {
      assert.match(stdout, /All busy time: plantedChecksum/)
      const [record] = globSync(join(cwd, 'results/*/capture.json'))
      assert.equal(
        JSON.parse(readFileSync(record, 'utf8')).cost,
        null,
        '0x cannot detach for a control',
      )
      assert.ok(existsSync(join(cwd, /0x's page +(\S+)/.exec(stdout)?.[1] ?? 'none')), stdout)
    })
  })

  test('gets a page from clinic', {
    skip: findPackage('clinic') === undefined && 'clinic is not installed',
  }, async () => {
    const subject = `${process.execPath} member.mjs {address} {seeds}`
    await inProject(['clinic', 'doctor', subject, '--json'], (stdout, cwd) => {
      const { id, clinic } = JSON.parse(stdout)
      assert.ok(existsSync(join(cwd, 'traces', id, clinic.page)))
    })
  })
})
