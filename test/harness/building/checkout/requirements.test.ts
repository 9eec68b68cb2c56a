import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  requirementsIn,
  wouldResolveAgain,
} from '../../../../harness/building/checkout/requirements.ts'

const CARGO = '[dependencies]\nsame = "1"\npinned = "=1.0.0"\n'
const PYTHON = '[project]\ndependencies = ["a==1"]\n'
const npm = (edit = {}): string => JSON.stringify({ dependencies: { pinned: '1.0.0' }, ...edit })

for (const [manifest, before, after, isResolved] of [
  ['Cargo.toml', CARGO, CARGO.replace('=1.0.0', '1'), true],
  ['Cargo.toml', CARGO, `${CARGO}added = "1"`, false],
  [
    'Cargo.toml',
    CARGO,
    CARGO.replace('"=1.0.0"', '{ version = "=1.0.0", features = ["a"] }'),
    false,
  ],
  ['Cargo.toml', CARGO, `${CARGO}[patch.crates-io]\nindirect.git = "url"`, true],
  ['package.json', npm(), npm({ dependencies: { pinned: '^1.0.0' } }), true],
  ['package.json', npm(), npm({ version: '2.0.0' }), false],
  ['package.json', npm(), npm({ overrides: { indirect: '1' } }), true],
  ['pyproject.toml', PYTHON, `${PYTHON}version = "2"`, false],
  ['pyproject.toml', PYTHON, PYTHON.replace('==', '>='), true],
] as const) {
  test(`the lock file is ${isResolved ? 'dropped' : 'shared'} after the edit ${JSON.stringify(after)}`, () => {
    const [old = {}, edited = {}] = [before, after].map((text) =>
      requirementsIn({ [manifest]: text }),
    )
    assert.equal(wouldResolveAgain(manifest, old, edited), isResolved)
    assert.equal(wouldResolveAgain(manifest, edited, old), isResolved)
  })
}
