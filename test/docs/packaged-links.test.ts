/** Checks that the documentation in the npm package links only to files that the package contains. */
import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { test } from 'node:test'

test('every link in the npm package leads to a file in the package', () => {
  const { files } = JSON.parse(readFileSync('package.json', 'utf8'))
  const excluded = files.filter((one) => one.startsWith('!')).map((one) => one.slice(1))
  // npm adds these two by itself.
  const patterns = ['README.md', 'LICENSE', ...files].filter((one) => !/^!|^dist/.test(one))
  const within = patterns.flatMap((one) => [one, `${one}/**`])
  const packed = new Set(globSync(within, { exclude: excluded }))
  const links = [...packed]
    .filter((path) => path.endsWith('.md'))
    .flatMap((page) => {
      const text = readFileSync(page, 'utf8').replace(/```.*?```/gs, '')
      const paths = [...text.matchAll(/\]\((?!\w+:)([^)#\s]+)/g)]
      return paths.map(([, path]) => [page, join(dirname(page), path, '.')])
    })
  assert.ok(links.length > 50)
  assert.deepEqual(
    links.filter(([, path]) => !packed.has(path)).map((link) => link.join(' -> ')),
    [],
  )
})
