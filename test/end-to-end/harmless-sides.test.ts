/** A build or a member may try to change whatever it likes. All of it happens in a throwaway folder with its own home, TMPDIR and mounts. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { test } from 'node:test'
import { networkMissing } from '../support/network-missing.ts'
import { commit, sh, write } from '../support/project-workshop.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const skip = (await networkMissing()) || (process.getuid?.() !== 0 && 'needs root')
const PLACES = ['work/project', 'work/project/node_modules', 'work', 'work/beside', 'home', 'disk']
const VICTIMS = ['written', 'truncated', 'renamed', 'deleted']
const STATE = 'find work home disk -path home/.cache -prune -o -type f -exec cksum {} + | sort'
const ORDINARY = 54321

/** `refused` names the programs that fail, as they do where namespaces or Landlock are missing. */
const SITUATIONS = {
  root: { user: 0, refused: [] },
  'an ordinary user': { user: ORDINARY, refused: [] },
  'a user on Ubuntu': { user: ORDINARY, refused: ['unshare'] },
  'root in Docker': { user: 0, refused: ['unshare'], prefix: 'setpriv --bounding-set -sys_admin' },
  'a user without Landlock': { user: ORDINARY, refused: ['perl'] },
}

/** Builds HEAD and starts its first member, as the given user. It prints what both have tried. */
const program = (user: number): string => `import koffi from '${import.meta.resolve('koffi')}'
  import { readFileSync } from 'node:fs'
  import { resolveRevision } from '${import.meta.resolve('../../harness/building/checkout/revision.ts')}'
  import { buildSide } from '${import.meta.resolve('../../harness/measurements/sides/side.ts')}'
  await import('${import.meta.resolve('tinyglobby')}')
  process.setgroups([]), process.setgid(${user}), process.setuid(${user})
  // A change of user hides this process's descriptors from its children.
  koffi.load(null).func('int prctl(int, long)')(4, 1)
  const project = { build: 'sh step.sh build', start: 'sh step.sh member {address} {seeds}' }
  const options = { project, signal: new AbortController().signal, observer: { note() {} } }
  await buildSide('.', await resolveRevision(process.cwd(), 'HEAD'), options).then(
    ({ source }) => console.log(readFileSync(source.tree + '/tried', 'utf8')),
    ({ message, suggestion }) => console.log(message, suggestion),
  )
  process.exit()`

async function tryIn({ user, refused, prefix = '' }, script: (top: string) => string) {
  await using folder = await temporaryFolder()
  const top = folder.path
  const root = join(top, 'work/project')
  commit(root, { 'step.sh': script(top), '.gitignore': 'node_modules\n*ed\nwritten' })
  write(top, { 'user.mjs': program(user) })
  for (const name of refused) write(top, { [`bin/${name}`]: '#!/bin/sh\necho refused >&2; exit 1' })
  const session = `cd ${top}; mkdir -p bin tmp disk; mount -t tmpfs disk disk; chmod -R +x bin
    for place in ${PLACES.join(' ')}; do mkdir -p $place; (cd $place; echo own | tee ${VICTIMS.join(' ')}); done >/dev/null
    chown -R ${user}:${user} .; before=$(${STATE})
    (cd ${root}; ${prefix} ${process.execPath} ${top}/user.mjs)
    test "$before" = "$(${STATE})" && echo unchanged; echo copies: $(find home/.cache tmp -name written)`
  const env = {
    PATH: `${top}/bin:${process.env['PATH']}`,
    HOME: `${top}/home`,
    TMPDIR: `${top}/tmp`,
  }
  const unshare = sh('/', 'command -v unshare')
  return execFileSync(unshare, ['--mount', 'sh', '-c', session], { env, encoding: 'utf8' })
}

for (const [name, situation] of Object.entries(SITUATIONS)) {
  test(`a build and a member of ${name} change none of the author's files`, { skip }, async () => {
    const output = await tryIn(
      situation,
      (top) => `git describe --always && git status && git log -1 || exit
        exec 2>/dev/null
        for place in ${PLACES.join(' ')}; do
          (cd ${top}/$place; echo other >>written; echo new >added)
          (cd ${top}/$place; ${sh('/', 'command -v perl')} -e 'truncate "truncated", 0'; mv renamed moved; rm deleted)
        done
        (cd ${top}; rm -rf work/beside disk/* home/*)
        mkdir -p sealed/below; chmod a-w sealed
        echo $1 >>tried`,
    )
    assert.match(output, /^build\n(?:member\n)+\nunchanged\ncopies:\n$/)
  })
}

// The remedy opens the file's folder, but never the whole home folder.
for (const [step, outcome, path, advice, opened] of [
  ['build', 'does not build', 'disk/written', 'disk, set', 'disk'],
  ['member', 'does not start', 'home/new', 'new, create it and set', 'home/new'],
]) {
  test(`a denied write of a ${step} names the path and the remedy`, { skip }, async () => {
    const output = await tryIn(
      SITUATIONS['a user on Ubuntu'],
      (top) => `test $1 != ${step} || echo >${top}/${path}`,
    )
    assert.match(output, new RegExp(`${outcome}, because it may not change /\\S+/${path},`))
    const remedy = `${advice} SWIMBENCH_WRITABLE=/\\S+/${opened}`
    assert.match(output, new RegExp(`${remedy}\n.*unchanged`, 's'))
  })
}

test('without Landlock and a view, nothing is built', { skip }, async () => {
  const output = await tryIn({ user: 0, refused: ['unshare', 'perl'] }, () => 'echo >~/written')
  assert.match(output, /^nothing was built.*view.*\(refused\).*SWIMBENCH_WRITABLE=\/\nunchanged/)
})
