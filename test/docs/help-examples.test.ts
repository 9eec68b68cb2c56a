/** Parses every example in the commands' help with the real parser, and runs the examples that need no setup. */
import assert from 'node:assert/strict'
import { cp } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import type { Command } from '@oclif/core'
import { cliInProcess } from '../support/cli-in-process.ts'
import { loadCommands } from '../support/command-surface.ts'
import { parseExample, wordsOf } from '../support/example-commands.ts'
import { emptyCharts, useMocks } from '../support/mocks.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

useMocks(emptyCharts)

const COMMANDS = await loadCommands()
const EXAMPLES = COMMANDS.flatMap(({ examples = [] }) => examples.map(commandOf))
const RESULTS = fileURLToPath(new URL('../../results', import.meta.url))

/** Matches the examples that need neither a cluster nor the user's own files. */
const AT_ONCE = /^swimbench (?:doctor|history|report)\b(?!.*(?:\.csv|nightly|logs\/|mine|--hosts))/

function commandOf(example: Command.Example): string {
  const text = typeof example === 'string' ? example : example.command
  return text.replaceAll('<%= config.bin %>', 'swimbench')
}

describe('the help examples', () => {
  test('are each printed on one line', async () => {
    for (const { id, examples = [] } of COMMANDS) {
      const { stdout } = await cliInProcess([...id.split(':'), '--help'])
      const lines = stdout.split('\n').map((line) => line.trim())
      assert.deepEqual(
        examples.map(commandOf).filter((one) => !lines.includes(one)),
        [],
      )
    }
  })

  for (const example of EXAMPLES) {
    test(`are accepted by the parser: ${example}`, async () => {
      await assert.doesNotReject(parseExample(example, COMMANDS))
    })
  }

  for (const example of EXAMPLES.filter((one) => AT_ONCE.test(one) && !one.includes('--open'))) {
    test(`succeed and print output: ${example}`, async () => {
      await using folder = await temporaryFolder()
      await cp(RESULTS, join(folder.path, 'results'), {
        recursive: true,
        filter: (path) => path === RESULTS || path.includes('reference-'),
      })
      const { code, stdout, stderr } = await cliInProcess(wordsOf(example), { cwd: folder.path })
      assert.equal(code, 0, stderr)
      assert.notEqual(stdout.trim(), '')
    })
  }
})
