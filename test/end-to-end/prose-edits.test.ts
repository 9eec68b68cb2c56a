/** An edit of prose needs no second build, unless the base's build or its member may use that prose. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { changedPaths } from '../../harness/measurements/sides/identical-builds.ts'
import { commit, workshop, write } from '../support/project-workshop.ts'

const MEMBER = `console.log('{"event":"ready","contract":1}'); process.stdin.resume()`
const EDIT = { 'README.md': 'After.' }

for (const [
  name,
  isShared,
  { build = 'cp member.js copy', code = '', edit = EDIT, skipsIdentical = true },
] of [
  ['an edited README', true, {}],
  ['a README that the build embeds', false, { build: 'cat R* >banner' }],
  ['a README that the code names', false, { code: "const later = () => open('README.md')" }],
  ['a new document', false, { edit: { 'NEWS.md': 'New.' } }],
  ['a setting beside the README', false, { edit: { ...EDIT, 'member.conf': '2' } }],
  ['sides that are measured anyway', false, { skipsIdentical: false }],
]) {
  test(`the candidate is ${isShared ? 'not built' : 'built'} for ${name}`, async (t) => {
    const shop = await workshop(t, build)
    const files = { 'member.js': `${code}\n${MEMBER}`, 'member.conf': '1', 'README.md': 'Before.' }
    commit(shop.root, files)
    write(shop.root, edit)
    const builds = await shop.sides('HEAD', { open: undefined, skipsIdentical })
    if (builds.base.inputs.built.reads === undefined) return t.skip('no access times')
    assert.equal(builds.candidate.source.tree === builds.base.source.tree, isShared)
    assert.deepEqual(changedPaths(builds).sort(), Object.keys(edit).sort())
  })
}
