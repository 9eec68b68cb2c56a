import assert from 'node:assert/strict'
import { isAbsolute } from 'node:path'
import { test } from 'node:test'
import {
  compileCache,
  temporaryDirectory,
  userCache,
} from '../../../../harness/machine/files/user-cache.ts'

function withVariables<T>(variables: Record<string, string>, read: () => T): T {
  const before = Object.keys(variables).map((name) => [name, process.env[name]] as const)
  Object.assign(process.env, variables)
  try {
    return read()
  } finally {
    for (const [name, value] of before) {
      if (value === undefined) delete process.env[name]
      else process.env[name] = value
    }
  }
}

for (const value of ['', '.', 'here', '~']) {
  test(`the value "${value}" puts neither the cache nor temporary files into the working directory`, () => {
    assert.ok(isAbsolute(withVariables({ HOME: value, XDG_CACHE_HOME: value }, userCache)))
    assert.equal(
      withVariables({ HOME: '/me', XDG_CACHE_HOME: value }, userCache),
      '/me/.cache/swimbench',
    )
    assert.equal(withVariables({ TMPDIR: value, TMP: '', TEMP: '' }, temporaryDirectory), '/tmp')
  })
}

test('absolute folders are used', () => {
  assert.equal(withVariables({ XDG_CACHE_HOME: '/big' }, userCache), '/big/swimbench')
  assert.equal(withVariables({ TMPDIR: '/scratch' }, temporaryDirectory), '/scratch')
})

test('compiled code goes to NODE_COMPILE_CACHE if that is an absolute path', () => {
  const folderWith = (value) =>
    withVariables({ XDG_CACHE_HOME: '/big', NODE_COMPILE_CACHE: value }, compileCache)
  assert.deepEqual(['/own', 'here', ''].map(folderWith), [
    '/own',
    '/big/swimbench/compiled',
    '/big/swimbench/compiled',
  ])
})
