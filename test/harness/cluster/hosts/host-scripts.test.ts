import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { requireSamePlatform } from '../../../../harness/cluster/hosts/host-platform.ts'
import { MISSING, RUN, UNPACK } from '../../../../harness/cluster/hosts/host-scripts.ts'
import { ssh } from '../../../../harness/cluster/hosts/launchers/ssh.ts'
import { singleCpuWarning } from '../../../../harness/cluster/hosts/single-cpu.ts'
import { findProgram } from '../../../../harness/machine/command.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

/** Runs a script as sshd would: through the login shell. Programs in `home` come first on the PATH. */
function login(shell: string, home: string, script: string, input = Buffer.alloc(0)): string {
  const command = ssh([]).start('host', ['sh', '-c', script, 'sh', 'digest', 'main.js']).args.at(-1)
  const env = { HOME: home, PATH: `${home}:${process.env['PATH']}` }
  return execFileSync(shell, ['-c', command ?? ''], { env, input, encoding: 'utf8' })
}

for (const shell of ['sh', 'bash', 'tcsh']) {
  const skip = findProgram(shell) === undefined && `${shell} is not installed`
  test(`a build is installed and started when the login shell is ${shell}`, { skip }, async () => {
    await using home = await temporaryFolder()
    await mkdir(join(home.path, 'bin'))
    await writeFile(join(home.path, 'bin/node'), `#!/bin/sh\nexec '${process.execPath}' "$@"`, {
      mode: 0o755,
    })
    await writeFile(join(home.path, 'main.js'), 'console.log(6 * 7)')
    requireSamePlatform('host', login(shell, home.path, RUN).slice(MISSING.length))
    login(shell, home.path, UNPACK, execFileSync('tar', ['-cz', '-C', home.path, 'bin', 'main.js']))
    assert.equal(login(shell, home.path, RUN), '42\n')
  })
}

test('a musl host is refused by a glibc machine, and a host with an unknown libc is tried', async () => {
  await using home = await temporaryFolder()
  await writeFile(join(home.path, 'ldd'), '#!/bin/sh\necho "musl libc (x86_64)" >&2; exit 1', {
    mode: 0o755,
  })
  const theirs = login('sh', home.path, RUN).slice(MISSING.length).trim()
  const ours = theirs.replace('musl', 'glibc')
  assert.throws(() => requireSamePlatform('alpine', theirs, ours), UserError)
  assert.doesNotThrow(() => requireSamePlatform('other', theirs.replace('musl', ''), ours))
})

test('only hosts with a single CPU cause a warning', () => {
  const codeFor = (cores: number) =>
    singleCpuWarning([{ name: 'h1', introduction: { environment: { cores } } }])?.code
  assert.deepEqual([codeFor(1), codeFor(2)], ['single-cpu-hosts', undefined])
})
