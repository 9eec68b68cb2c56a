import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import {
  commandNamed,
  OTHER_NAMES,
  readCall,
} from '../../../../harness/cli/command-line/read-call.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import { loadCommands } from '../../../support/command-surface.ts'

const IDS = (await loadCommands()).map(({ id }) => id)

function asked(line: string): string {
  const call = readCall(line.split(' ').filter(Boolean), IDS)
  return call.asks === 'list' ? 'list' : [call.asks, call.id, ...call.argv].join(' ')
}

describe('a typed command line', () => {
  const calls = {
    '': 'list',
    help: 'list',
    '--help': 'list',
    '-h': 'list',
    'help run': 'help run',
    'run help': 'help run',
    'run -h --nodes 3': 'short-help run --nodes 3',
    'run -h --help': 'help run',
    'help flamegraph diff': 'help flamegraph:diff',
    'help list': 'help report',
    'run -d 30s': 'command run -d 30s',
    'flamegraph diff a b': 'command flamegraph:diff a b',
    'flamegraph :9000': 'command flamegraph :9000',
    'cluster -- --help': 'command cluster -- --help',
    list: 'command report',
    ls: 'command report',
    'ls --json': 'command report --json',
    'diff A B': 'command compare A B',
    'trace :9000': 'command trace-syscalls :9000',
    profile: 'command flamegraph',
    'profile diff a b': 'command flamegraph:diff a b',
    bench: 'command run',
  }
  for (const [line, meaning] of Object.entries(calls)) {
    test(`"${line}" asks for "${meaning}"`, () => assert.equal(asked(line), meaning))
  }

  const refusals = {
    comparee: 'Did you mean swimbench compare?',
    rnu: 'Did you mean swimbench run?',
    lsit: 'Did you mean swimbench report?',
    comp: 'Did you mean swimbench compare?',
    perf: 'Did you mean swimbench perf-stat?',
    start: 'swimbench run measures a cluster; swimbench cluster starts an interactive one.',
    crash: 'swimbench run --scenario crash measures how crashes are detected.',
    constructor: 'swimbench --help lists all commands.',
    '--nodes 8': 'The command comes first, as in: swimbench run --nodes 8',
    'help nonsense': 'swimbench --help lists all commands.',
  }
  for (const [line, suggestion] of Object.entries(refusals)) {
    test(`"${line}" is refused with the way to go`, () => {
      assert.throws(
        () => asked(line),
        (error) => {
          assert.ok(error instanceof UserError)
          assert.deepEqual([error.exitCode, error.suggestion], [2, suggestion])
          return true
        },
      )
    })
  }

  test('never resolves to a command that does not exist', () => {
    for (const name of OTHER_NAMES) {
      assert.ok(!IDS.includes(name), `${name} is a command itself`)
      assert.ok(IDS.includes(commandNamed(name)), name)
    }
  })
})
