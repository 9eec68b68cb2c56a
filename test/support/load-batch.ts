/**
 * Loads the test files named in TEST_BATCH. Without process isolation, Node's test runner ignores an error that a
 * file throws after it has declared a test, so the rest of that file would silently not run.
 */
import { test } from 'node:test'
import { pathToFileURL } from 'node:url'

const files: string[] = JSON.parse(process.env['TEST_BATCH'] ?? '[]')
if (files.length === 0) throw new Error('TEST_BATCH names no test files')
for (const file of files) {
  await import(pathToFileURL(file).href).catch((error: unknown) => {
    void test(`${file} loads`, () => Promise.reject(error))
  })
}
