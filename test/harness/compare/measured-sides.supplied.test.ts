import assert from 'node:assert/strict'
import { test } from 'node:test'
import { measuredSides } from '../../../harness/compare/measured-sides.ts'

function notesOn(supplied: object): string[] {
  const revision = { name: 'a', checkout: 'a', commit: null }
  const executed = { base: { files: [], supplied } }
  const { warnings } = measuredSides({
    base: revision,
    candidate: revision,
    blocks: [],
    planned: 1,
    executed,
  })
  return warnings.filter(({ code }) => code === 'code-supplied').map(({ message }) => message)
}

test('a comparison names the code that a commit got from the working tree, but not a lock file', () => {
  assert.deepEqual(notesOn({ 'Cargo.lock': '1' }), [])
  const [note] = notesOn({ 'Cargo.lock': '1', 'examples/member.rs': '2' })
  assert.deepEqual(note.match(/\S+\.\w+/g), ['examples/member.rs'])
})

test('a comparison names the changed files that the member does not use', () => {
  const revision = { name: 'a', checkout: 'a', commit: null }
  const notesOf = (unrun?: string[]) => {
    const executed = { candidate: { files: [], unrun } }
    const measured = { base: revision, candidate: revision, blocks: [], planned: 1, executed }
    return measuredSides(measured).warnings.filter(({ code }) => code === 'change-not-run')
  }
  assert.deepEqual(notesOf(), [])
  assert.match(notesOf(['tool.py'])[0].message, /: tool\.py$/)
})
