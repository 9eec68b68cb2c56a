import assert from 'node:assert/strict'
import { test } from 'node:test'
import { fitLock, requirementsIn } from '../../../../harness/measurements/building/requirements.ts'

/** What each package needs. */
const NEEDS = { same: ['shared'], pinned: ['shared', 'private'], shared: [], private: [] }
const ALL = Object.keys(NEEDS)

function fit(lock: string, text: string, manifest: string, before: string, after: string) {
  const [old, wanted] = [before, after].map((one) => requirementsIn({ [manifest]: one }))
  return fitLock(lock, text, wanted ?? {}, [old ?? {}])
}

for (const [edit, kept] of [
  ['pinned = "1"', ['same', 'shared']],
  ['', ['same', 'shared']],
  ['pinned = { version = "=1.0.0", features = ["fast"] }', ALL],
  ['pinned = "=1.0.0"\n[patch.crates-io]\nshared.git = "url"', ['same', 'pinned', 'private']],
  ['pinned = "=1.0.0"\n[target.x.dependencies]\nb.package = "private"', ALL.slice(0, 3)],
] as const) {
  test(`Cargo keeps ${kept.join(', ')} after the edit ${JSON.stringify(edit)}`, () => {
    const entries = Object.entries(NEEDS).map(
      ([name, needs]) =>
        `[[package]]\nname = "${name}"\nsource = "x"\ndependencies = [\n${needs.map((need) => ` "${need} 1.0.0",\n`).join('')}]\n`,
    )
    const start = '[dependencies]\nsame = "1"\n'
    const before = `${start}pinned = "=1.0.0"`
    const lock = fit('Cargo.lock', entries.join(''), 'Cargo.toml', before, start + edit)
    assert.deepEqual(lock?.match(/(?<=name = ")\w+/g), kept)
  })
}

for (const [edit, kept] of [
  [{ dependencies: { same: '1', pinned: '^1.0.0' } }, ['same', 'shared']],
  [{ version: '2.0.0' }, ALL],
  [{ overrides: { private: '1' } }, ALL.slice(0, 3)],
  [{ overrides: { same: { private: '1' } } }, ['pinned', 'shared']],
] as const) {
  test(`npm keeps ${kept.join(', ')} after the edit ${JSON.stringify(edit)}`, () => {
    const packages = Object.entries(NEEDS).map(([name, needs]) => [
      `node_modules/${name}`,
      { dependencies: Object.fromEntries(needs.map((need) => [need, '1'])) },
    ])
    const text = JSON.stringify({ packages: Object.fromEntries(packages) })
    const manifest = { dependencies: { same: '1', pinned: '1.0.0' } }
    const [before, after] = [JSON.stringify(manifest), JSON.stringify({ ...manifest, ...edit })]
    const lock = fit('package-lock.json', text, 'package.json', before, after)
    assert.deepEqual(lock?.match(/(?<=node_modules\/)\w+/g), kept)
  })
}

test('a lock file that cannot be edited is shared only while the requirements are equal', () => {
  const before = '[project]\ndependencies = ["a==1"]\n'
  const shared = (after: string) => fit('uv.lock', 'lock', 'pyproject.toml', before, after)
  assert.equal(shared(`${before}version = "2"`), 'lock')
  assert.equal(shared(before.replace('==', '>=')), undefined)
})
