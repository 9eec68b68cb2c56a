/** Valgrind's report of memory by stack. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { foldedStacks } from '../../../../analysis/profiles/readers/folded.ts'
import {
  memoryTreeProfiles,
  parseMemoryTree,
} from '../../../../analysis/profiles/readers/memory-tree.ts'

const tree = (measure: string, [keep, direct, grow]: readonly [number, number, number]): string => `
heap_tree=detailed
n2: ${keep + direct + grow} ${measure} : described here
 n1: ${keep + direct} 0x10A: Table::keep(char const*) (table.cc:7)
  n0: ${keep} 0x20B: main (in /opt/member)
 n1: ${grow} 0x30C: <alloc::raw_vec::RawVecInner>::finish_grow (mod.rs:555)
  n0: ${grow} 0x40D: ??? (in /opt/member)
`
const REPORT = [
  tree('curB', [900, 100, 24]),
  tree('curBk', [9, 1, 1]),
  tree('totB', [5000, 100, 48]),
  tree('totBk', [50, 1, 2]),
  tree('totFdB', [4100, 0, 24]),
].join('')

test('each stack gets its own bytes and blocks, outermost call first and without the allocator', () => {
  const sites = new Map([[0x40d, { file: 'member', inlined: ['learn<member::Peer>'] }]])
  const [heap, allocations] = memoryTreeProfiles(parseMemoryTree(REPORT), sites)
  assert.ok(heap && allocations)
  assert.deepEqual(foldedStacks(heap).trim().split('\n').sort(), [
    ';Table::keep 100',
    ';[unknown] (member);learn (member) 24',
    ';main;Table::keep 900',
  ])
  const sum = (values: readonly number[] = []) => values.reduce((all, one) => all + one, 0)
  assert.deepEqual(
    [heap, allocations].map(({ kind, threads }) => [
      kind,
      sum(threads[0]?.tree.self),
      sum(threads[0]?.tree.samples),
    ]),
    [
      ['heap', 1024, 11],
      ['allocations', 5148, 53],
    ],
  )
})

test('a program that never calls malloc has no stacks', () => {
  assert.deepEqual(parseMemoryTree('n0: 0 curB : currently allocated Bytes\n'), [])
})
