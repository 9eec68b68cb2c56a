import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { foldersOfBuild } from '../../../../harness/building/checkout/build-cache.ts'
import { buildCheckout, type Recipe } from '../../../../harness/building/checkout/build-checkout.ts'
import { workingTree } from '../../../../harness/building/checkout/revision.ts'
import { gitSandbox } from '../../../support/git-sandbox.ts'

test("make compiles an edit, although the working tree has the author's earlier outputs", async () => {
  await using sandbox = await gitSandbox()
  // Git writes files in the order of their names, so both outputs come after their source.
  sandbox.sh(`repo mine
    printf 'all: member out/a.js\\nmember out/a.js: a.c\\n\\tcp a.c $@\\n' >Makefile
    echo old >a.c; version 1
    mkdir out; echo old >out/a.js; printf '\\177ELF old' >member; echo edited >a.c`)
  const make: Recipe['make'] = async (steps) => {
    await steps.run({ doing: '', failure: '' }, 'make', [])
    return ''
  }
  const { tree } = await buildCheckout(
    sandbox.at('mine'),
    await workingTree(sandbox.at('mine')),
    { folders: foldersOfBuild(sandbox.at('cache'), 'mine'), node: 'harness', make },
    { signal: new AbortController().signal, observer: { note() {} }, cache: sandbox.at('cache') },
  )
  const outputs = ['member', 'out/a.js'].map((name) => readFileSync(join(tree, name), 'utf8'))
  assert.deepEqual(outputs, ['edited\n', 'edited\n'])
})
