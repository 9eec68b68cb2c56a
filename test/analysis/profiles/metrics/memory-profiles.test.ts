/** Arithmetic on two readings of a process's memory. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  growthBetween,
  presentInBoth,
  withoutStacks,
} from '../../../../analysis/profiles/metrics/memory-profiles.ts'
import { foldedStacks, parseFolded } from '../../../../analysis/profiles/readers/folded.ts'

const heap = (text: string) =>
  parseFolded(text, { title: '', kind: 'heap', counts: 'bytes', hasThreads: true })

const BEFORE = heap(';main;keep 100\n;main;pool 500\n;other;keep 30\n')
const AFTER = heap(';main;fresh 7\n;main;keep 250\n;main;pool 200\n;other;keep 30\n')

test('growth is taken stack by stack, and a stack that shrank offsets no other', () => {
  assert.equal(foldedStacks(growthBetween(BEFORE, AFTER)), ';main;fresh 7\n;main;keep 150\n')
  assert.equal(foldedStacks(growthBetween(undefined, AFTER)), foldedStacks(AFTER))
})

test('memory that only one of two readings has is not live', () => {
  assert.equal(
    foldedStacks(presentInBoth(BEFORE, AFTER)),
    ';main;keep 100\n;main;pool 200\n;other;keep 30\n',
  )
})

test('an excluded frame takes its callees with it', () => {
  assert.equal(
    foldedStacks(withoutStacks(AFTER, ({ name }) => name === 'main')),
    ';other;keep 30\n',
  )
})
