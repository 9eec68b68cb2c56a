import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { closest } from '../../../harness/machine/closest.ts'

describe('the closest word', () => {
  const words = ['run', 'runs', 'report', 'cluster', 'visualize']

  test('is found for typing mistakes', () => {
    assert.equal(closest('rnu', words), 'run')
    assert.equal(closest('clutser', words), 'cluster')
    assert.equal(closest('visualise', words), 'visualize')
    assert.equal(closest('reports', words), 'report')
  })

  test('is undefined when no candidate is close', () => {
    assert.equal(closest('benchmark', words), undefined)
    assert.equal(closest('', words), undefined)
    assert.equal(closest('zzz', []), undefined)
  })
})
