/** The own code of a Node.js member. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { viewOf } from '../../../analysis/profiles/metrics/report-profiles.ts'
import { parsePerfScript } from '../../../analysis/profiles/readers/perf-script.ts'

/** Each stack is innermost first. */
function ownShares(...stacks: string[][]) {
  const samples = stacks.map((stack) => {
    const frames = stack.map((frame) => `\t10 JS:*${frame}:1:1 (/tmp/perf-7.map)\n`)
    return `node 7 1.0: 1000000 cpu-clock:\n${frames.join('')}\n`
  })
  const [view] = parsePerfScript(samples.join(''), { title: '' }).map(viewOf)
  return view?.ownFunctions?.map(({ name, share }) => [name, share])
}

test('scripts outside node_modules are charged with the packages and Node.js code that they call', () => {
  const probe = 'probe /app/member.js'
  const encode = 'encode /app/node_modules/msgpack/index.js'
  assert.deepEqual(
    ownShares([encode, probe], ['send node:dgram', probe], ['merge /app/list.js', probe], [encode]),
    [
      ['probe', 0.5],
      ['merge', 0.25],
    ],
  )
})

test('the built-in agent has layers instead', () => {
  assert.equal(ownShares(['handle /x/agent/protocol/swim.ts', 'load /x/loader.js']), undefined)
})
