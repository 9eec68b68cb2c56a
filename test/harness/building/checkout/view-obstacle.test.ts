import assert from 'node:assert/strict'
import { test } from 'node:test'
import { namesFolder } from '../../../../harness/building/checkout/view-obstacle.ts'

test('a folder is named by its absolute path, and not by the end of another path', () => {
  const named = ['/src', 'cp a "/src/bin"', 'OUT=/src', 'make -C/src', 'cc -o/src/a', 'x >/src/a']
  const others = ['./src/a', '$(ROOT)/src', '**/src', '/srcs', '/usr/src', 'a-b/src', '"$A/src"']
  const isNamed = (text: string): boolean => namesFolder(text, '/src')
  assert.deepEqual([...named, ...others].filter(isNamed), named)
})
