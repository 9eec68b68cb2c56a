/** Messages, reports and alert rules name pages of the manual. */
import assert from 'node:assert/strict'
import { existsSync, globSync, readFileSync } from 'node:fs'
import { test } from 'node:test'
import { anchorsOf } from './markdown.ts'

const read = (path) => readFileSync(path, 'utf8')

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
