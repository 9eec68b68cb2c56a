import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  pinnedVersions,
  requirementsIn,
  withoutOwnVersion,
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

for (const [path, text] of Object.entries({
  'uv.lock':
    'name = "own"\nversion = "OWN"\nsource = { editable = "." }\nname = "far"\nversion = "FAR"\nsource = { registry = "r" }',
  'Cargo.lock':
    'name = "far"\nversion = "FAR"\nsource = "r"\n\nname = "own"\nversion = "OWN"\ndependencies = []',
  'Gemfile.lock': 'PATH\n  remote: .\n  specs:\n    own (OWN)\n\nGEM\n  specs:\n    far (FAR)',
  'package-lock.json':
    '{\n"name": "own",\n"version": "OWN",\n"node_modules/far": {\n"version": "FAR"',
  'pyproject.toml': '[project]\r\nname = "own"\r\nversion = "OWN"\r\n[tool.far]\r\nversion = "FAR"',
})) {
  test(`a ${path} is the same after a release, and another after an upgrade`, () => {
    const at = (own: string, far: string) => text.replace('OWN', own).replace('FAR', far)
    const [before, released, upgraded] = [at('1.0', '3.0'), at('1.1', '3.0'), at('1.0', '3.1')]
    assert.equal(withoutOwnVersion(path, before), withoutOwnVersion(path, released))
    assert.notEqual(withoutOwnVersion(path, before), withoutOwnVersion(path, upgraded))
  })
}

test('an exact version is found in any format, and a range or another package is not', () => {
  const exact = [
    'py-codec==2.1',
    'name = "Py_Codec"\nversion = "2.1"',
    'wheels/py_codec-2.1-py3.whl',
  ]
  for (const text of exact) assert.equal(pinnedVersions('py_codec', text), '2.1', text)
  for (const text of ['py-codec>=2.1', '"py-codec": "^2.1"', 'my-py-codec==2.1'])
    assert.equal(pinnedVersions('py_codec', text), '', text)
})
