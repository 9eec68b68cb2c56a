/** Runs the single-file build on a host that has only a shell, tar and gzip. */
import assert from 'node:assert/strict'
import { copyFileSync, globSync, mkdirSync, readFileSync } from 'node:fs'
import { copyFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { findProgram, runCommand } from '../../harness/machine/command.ts'
import { TIMEOUT_MS } from '../support/cli.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const MAKE = fileURLToPath(new URL('../../harness/cli/standalone.sh', import.meta.url))
const CAPTURE = fileURLToPath(new URL('../fixtures/flapping/packets.pcapng.gz', import.meta.url))
const PROGRAMS = ['sh', 'tar', 'gzip', 'tail', 'mkdir', 'mv', 'rm']

/** Copies a program and its shared libraries, keeping their paths. */
async function bring(root: string, path: string): Promise<void> {
  const { stdout } = await runCommand('ldd', [path])
  const libraries = [...stdout.matchAll(/(\/\S+) \(0x/g)].map(([, library = '']) => library)
  for (const file of libraries) {
    mkdirSync(join(root, dirname(file)), { recursive: true })
    copyFileSync(file, join(root, file))
    // That host has no ld.so.conf, which may be how the library was found here.
    copyFileSync(file, join(root, 'lib', basename(file)))
  }
}

test('the single-file build runs on a host without Node', {
  skip: process.getuid?.() !== 0 && 'only root can change its root',
}, async () => {
  await using folder = await temporaryFolder()
  const root = join(folder.path, 'root')
  for (const name of ['bin', 'lib', 'tmp', 'proc']) mkdirSync(join(root, name), { recursive: true })
  const made = await runCommand(MAKE, [join(root, 'swimbench')], { timeoutMs: TIMEOUT_MS })
  assert.equal(made.exit.code, 0, made.stderr)
  for (const name of PROGRAMS) {
    const path = findProgram(name) ?? assert.fail(`${name} is missing here`)
    copyFileSync(path, join(root, 'bin', name))
    await bring(root, path)
  }
  await bring(root, process.execPath)
  await copyFile(CAPTURE, join(root, basename(CAPTURE)))

  // The user has no passwd entry and no home folder on that host.
  const nobody = ['-u', 'HOME', '-u', 'SHELL']
  const own = ['unshare', '--fork', '--pid', `--mount-proc=${join(root, 'proc')}`, 'chroot', root]
  const explain = ['/swimbench', 'explain', `/${basename(CAPTURE)}`]
  const { stdout, stderr, exit } = await runCommand('env', [...nobody, ...own, ...explain], {
    environment: { XDG_CACHE_HOME: '/tmp', PATH: `/bin:${process.env['PATH']}` },
    timeoutMs: TIMEOUT_MS,
  })
  assert.equal(exit.code, 0, stderr)
  assert.equal(stderr, '')
  assert.match(stdout, /10\.77\.0\.6:9000/)
  const [licence] = globSync(join(root, 'tmp/swimbench/standalone-*/licenses/node.txt'))
  assert.match(readFileSync(licence, 'utf8'), /^Node\.js is licensed/)
})
