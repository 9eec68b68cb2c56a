import assert from 'node:assert/strict'
import { test } from 'node:test'
import { profileDiffDocument } from '../../../../analysis/profiles/report/profile-diff-document.ts'
import { diffProfiles } from '../../../../analysis/stacks/diff-profiles.ts'
import { briefName } from '../../../../analysis/stacks/graph/wording.ts'
import { profileFrom } from '../../../support/arbitrary-profile.ts'
import { factsIn, outlineOf, rowsIn, saidIn, tableIn } from '../../../support/in-document.ts'
import { sampleProfile } from '../../../support/sample-profile.ts'

const documentOf = (before: Record<string, number>, after: Record<string, number>, captures?) => {
  const result = diffProfiles(
    profileFrom(before, { title: 'before' }),
    profileFrom(after, { title: 'after' }),
    { title: 'before and after' },
  )
  assert.ok(result.ok)
  return profileDiffDocument(result.diff, [], captures)
}

test('a diff shows what grew, what shrank, and which changes are within sampling error', () => {
  const document = documentOf(
    { 'main;f@agent/wire/codec.ts': 500, 'main;g': 450, 'main;h': 50 },
    { 'main;f@agent/wire/codec.ts': 400, 'main;g': 550, 'main;h': 50 },
  )
  assert.deepEqual(outlineOf(document), ['text', 'graph', 'facts', 'grew', 'shrank', 'text'])
  assert.equal(factsIn(document)['before'], 'before: 1.00 s busy in 1.00 s, 1,000 samples')
  const sure = 'beyond sampling error'
  assert.deepEqual(rowsIn(document, 'Functions that grew'), [
    ['g', '', '45.0 %', '55.0 %', '+10.0 %', '45.0 %', '55.0 %', sure],
  ])
  assert.deepEqual(rowsIn(document, 'Functions that shrank'), [
    ['f', 'agent/wire/codec.ts', '50.0 %', '40.0 %', '−10.0 %', '50.0 %', '40.0 %', sure],
  ])
  assert.match(saidIn(document), /Run-to-run variation/)
})

test('changes within sampling error are dimmed', () => {
  const document = documentOf(
    { 'main;one': 50, 'main;two': 50 },
    { 'main;one': 48, 'main;two': 52 },
  )
  const [row] = tableIn(document, 'Functions that grew').rows
  assert.deepEqual(row?.[4], { text: '+2.00 %', look: 'quiet' })
  assert.deepEqual(row?.[7], { text: 'within sampling error', look: 'quiet' })
})

test('a diff of two captures names their program, and each recorded setting that differs', () => {
  const capture = (cluster: object, rest = {}) => {
    const record = sampleProfile(rest)
    return { ...record, target: { ...record.target, cluster: { subject: 'foca', ...cluster } } }
  }
  const diffOf = (...captures) => documentOf({ 't;f': 50 }, { 't;f': 50 }, captures)
  const loaded = capture({ nodes: 8 }, { updates: { rate: 50, bytes: 64, published: 9 } })
  const differing = diffOf(capture({ nodes: 4 }), loaded)
  assert.equal(differing.title, 'Change in the profile of foca')
  assert.match(
    saidIn(differing),
    /differ in members \(4 → 8\), updates \(not set → 50\/s of 64 B\)\./,
  )
  assert.match(saidIn(diffOf(loaded, { ...loaded, id: 'later' })), /record the same settings/)
  const [virtual, local] = [{ world: 'virtual-network' }, { world: 'local', loopback: 'private' }]
  assert.match(
    saidIn(diffOf(capture(virtual), capture(local))),
    /network \(virtual → private loopback\)/,
  )
  assert.match(saidIn(diffOf(capture({}), capture(local))), /record the same settings/)
  const edited = (dirty: boolean) => capture({}, { commit: { sha: 'abc', dirty, ref: null } })
  assert.match(saidIn(diffOf(edited(true), edited(true))), /both had uncommitted changes/)
  assert.doesNotMatch(saidIn(diffOf(edited(false), edited(true))), /both had/)
  assert.doesNotMatch(saidIn(documentOf({ 't;f': 50 }, { 't;f': 50 })), /The captures/)
})

test('a sentence has the short form of a long name', () => {
  const args = 'std::pair<const Key, Value>, '.repeat(8)
  assert.equal(briefName(`std::map<${args}>::insert`), 'std::map<…>::insert')
  assert.equal(briefName(`<Table<${args}> as Clone>::clone`), '<Table<…> as Clone>::clone')
  assert.match(briefName(`${'pkg/'.repeat(50)}list.probe`), /^….{59}list\.probe$/)
  assert.equal(briefName('Vec<u8>::push'), 'Vec<u8>::push')
})
