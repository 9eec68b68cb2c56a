/** A build or a member may delete and replace whatever it likes. All of it happens in a throwaway folder with its own home and TMPDIR. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { test } from 'node:test'
import { networkMissing } from '../support/network-missing.ts'
import { commit, sh, write } from '../support/project-workshop.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const skip = (await networkMissing()) || (process.getuid?.() !== 0 && 'needs root')
const STATE = 'find work home/notes -type f -exec cksum {} + | sort'

/** Builds HEAD and starts its first member, as the given user. */
const program = (user: number): string => `import koffi from '${import.meta.resolve('koffi')}'
  import { resolveRevision } from '${import.meta.resolve('../../harness/building/checkout/revision.ts')}'
  import { buildSide } from '${import.meta.resolve('../../harness/measurements/sides/side.ts')}'
  await import('${import.meta.resolve('tinyglobby')}')
  process.setgroups([]), process.setgid(${user}), process.setuid(${user})
  // A change of user hides this process's descriptors from its children.
  koffi.load(null).func('int prctl(int, long)')(4, 1)
  const project = { build: 'sh step.sh build', start: 'sh step.sh member {address} {seeds}' }
  const options = { project, signal: new AbortController().signal, observer: { note() {} } }
  await buildSide('.', await resolveRevision(process.cwd(), 'HEAD'), options).catch(console.log)
  process.exit()`

for (const [name, user] of Object.entries({ root: 0, 'an ordinary user': 54321 })) {
  for (const step of ['build', 'member']) {
    test(`a ${step} of ${name} empties TMPDIR and the cache, and the author's files are unchanged`, {
      skip,
    }, async () => {
      await using folder = await temporaryFolder()
      const top = folder.path
      const root = join(top, 'work/project')
      const script = `git describe --always && git status && git log -1 || exit
        test $1 = ${step} || exit 0
        echo replaced | tee ../beside/thesis ~/notes data/rules node_modules/far local.conf
        rm -rf ${top}/tmp/* ${top}/home/.cache/* ${top}/work/*
        echo ${step} >${top}/ran`
      write(top, { 'work/beside/thesis': 'own', 'work/data/rules': 'own', 'home/notes': 'own' })
      commit(root, { 'step.sh': script, '.gitignore': '*.conf\nnode_modules\ndata' })
      write(root, { 'local.conf': 'own', 'node_modules/far': 'own' })
      write(top, { 'user.mjs': program(user) })
      sh(top, `ln -s ../data work/project; mkdir tmp; chown -R ${user}:${user} .`)
      const before = sh(top, STATE)
      const env = { PATH: process.env['PATH'], HOME: join(top, 'home'), TMPDIR: join(top, 'tmp') }
      const output = execFileSync(process.execPath, [join(top, 'user.mjs')], { cwd: root, env })
      assert.equal(sh(top, 'cat ran || true'), step, String(output))
      assert.equal(sh(top, STATE), before)
    })
  }
}
