/** Messages, reports and alert rules name pages of the manual. Those names keep working, also if a release wrote them. */
import assert from 'node:assert/strict'
import { existsSync, globSync, readFileSync } from 'node:fs'
import { test } from 'node:test'
import { anchorsOf, linksOf } from './markdown.ts'

/** Released pages that have moved, and where their text is. No released message names an anchor in them. */
const RELEASED = {
  'docs/adapters.md': 'docs/reference/adapters.md',
  'docs/your-implementation.md': 'docs/reference/adapters.md',
  'docs/fault-injection.md': 'docs/reference/scenarios.md',
  'docs/simulation.md': 'docs/evidence/models.md',
  'docs/monitoring.md': 'docs/reference/monitoring.md',
  'docs/reference/doctor.md': 'docs/guides/your-implementation.md',
  'docs/reference/explain.md': 'docs/guides/diagnosing.md',
  'docs/reference/simulation.md': 'docs/guides/faults-and-settings.md',
}

const read = (path) => readFileSync(path, 'utf8')

for (const [old, current] of Object.entries(RELEASED)) {
  test(`${old} forwards to ${current}`, () => {
    assert.ok(linksOf(old).some(({ path }) => path === current))
  })
}

test('the page that field reports name by its title describes the method', () => {
  const page = 'docs/evidence/comparing-implementations.md'
  assert.deepEqual(anchorsOf(page).slice(0, 2), ['comparing-implementations', 'method'])
})

test('released data files keep their paths', () => {
  const files = ['docs/swimbench-alerts.yml', 'docs/field.json', 'docs/tutorial/member.py']
  assert.deepEqual(files.filter(existsSync), files)
})

test('every page and anchor that the source names exists', () => {
  const sources = globSync([
    '{agent,analysis,harness,packaging}/**/*.ts',
    'docs/*.yml',
    'action.yml',
    'setup.sh',
  ])
  const named = sources.flatMap((source) =>
    [...read(source).matchAll(/(?<![\w/])(docs\/[\w/-]+\.md)(?:#([\w-]+))?/g)].map(
      ([, path, anchor]) => ({ source, path, anchor }),
    ),
  )
  assert.ok(named.length > 10)
  const isBroken = ({ path, anchor }) =>
    !existsSync(path) || (anchor && !anchorsOf(path).includes(anchor))
  assert.deepEqual(named.filter(isBroken), [])
})
