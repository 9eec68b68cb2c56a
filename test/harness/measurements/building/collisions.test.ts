import assert from 'node:assert/strict'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import {
  failsByItself,
  installsOutside,
  sharedOutput,
} from '../../../../harness/measurements/building/collisions.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

for (const [command, installs] of [
  ['mvn -q install && mvn -pl app package', true],
  ['make install', true],
  ['npm install && docker build -t mine .', true],
  ['npm install && npm run build', false],
  ['python3 -m venv .venv && .venv/bin/pip install .', false],
  ['mvn -q package', false],
] as const) {
  test(`${command} ${installs ? 'installs outside' : 'stays inside'} its checkout`, () => {
    assert.equal(installsOutside(command), installs)
  })
}

for (const [output, isOwn] of [
  ["member.c:3:1: error: expected ';'", true],
  ['[ERROR] /cache/1/tree/src/A.java:[12,5] cannot find symbol', true],
  ["/tmp/generated/a.c:3:1: error: expected ';'", false],
  ['member.c:3:1: warning: unused variable\nld: cannot open /tmp/a.o', false],
] as const) {
  test(`a build that prints ${JSON.stringify(output)} ${isOwn ? 'is not' : 'is'} tried alone`, () => {
    assert.equal(failsByItself('make', `HEAD does not build\n${output}`), isOwn)
  })
}

for (const [kind, command, files, isRemoved, isShared] of [
  ['the command', 'cc -o PLACE/a a.c', {}, false, true],
  ['the output', 'make', { '../build.log': 'cc -oPLACE/a a.c' }, false, true],
  ['a Makefile', 'make -s', { Makefile: 'OUT = PLACE/a' }, false, true],
  ['a script that removes it again', 'sh b.sh', { 'b.sh': 'mkdir "PLACE/a"' }, true, true],
  ['a script that did not run', 'make', { 'b.sh': 'mkdir PLACE/a' }, false, false],
  ['a rule that did not run', 'make', { Makefile: 'test:\n\tgo test -o PLACE/a' }, true, false],
  ['a log that is appended to', 'make >>PLACE/a', {}, false, false],
  ['nothing, beside a device and /tmp,', 'TMPDIR=/tmp make 2>/dev/null', {}, false, false],
] as const) {
  test(`a changed path that is named by ${kind} is ${isShared ? 'a' : 'not a'} collision`, async () => {
    await using scratch = await temporaryFolder()
    const place = join(scratch.path, 'place')
    const [one, other] = ['one', 'other'].map((name) => {
      const folder = join(scratch.path, name)
      const tree = join(folder, 'tree')
      mkdirSync(tree, { recursive: true })
      for (const [path, text] of Object.entries(files))
        writeFileSync(join(tree, path), text.replace('PLACE', place))
      const paths = Object.keys(files)
      return { folder, tree, paths, command: command.replace('PLACE', place), beganAtMs: 0 }
    })
    mkdirSync(join(place, 'a'), { recursive: true })
    if (isRemoved) rmSync(join(place, 'a'), { recursive: true })
    assert.equal(sharedOutput(one, other), isShared ? join(place, 'a') : undefined)
    const later = { beganAtMs: Date.now() + 60_000 }
    assert.equal(sharedOutput({ ...one, ...later }, { ...other, ...later }), undefined)
  })
}
