import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Script } from 'node:vm'
import { PAGES, pageScript } from '../../../harness/pages/page-script.ts'

test('each page has one classic script that loads nothing else', () => {
  for (const name of PAGES) {
    const script = pageScript(name)
    // An import or export statement would be a syntax error here.
    assert.doesNotThrow(() => new Script(script))
    const sources = [...script.matchAll(/^ *\/\/ (\S+\.[cm]?[jt]s)$/gm)].map(([, path]) => path)
    assert.ok(sources.length > 1 && sources.includes(`${name}.ts`), name)
    assert.deepEqual(
      sources.filter((path) => path.includes('node_modules')),
      [],
    )
  }
})
