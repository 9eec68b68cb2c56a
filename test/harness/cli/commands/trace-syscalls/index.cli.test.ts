import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { cliInProcess } from '../../../../support/cli-in-process.ts'
import { temporaryFolder } from '../../../../support/temporary-folder.ts'

describe('trace-syscalls refuses a call', () => {
  for (const [what, args, message] of [
    ['an address that is none', ['nonsense'], /"nonsense" is not an implementation/],
    [
      'a call that is none',
      [':9000', '--filter', 'sendtoo'],
      /unknown system call "sendtoo"[\s\S]*sendto\?/,
    ],
    ['a tool that is none', [':9000', '--tool', 'gdb'], /--tool does not accept "gdb"/],
    ['no time at all', [':9000', '--duration', '0s'], /--duration must be above zero/],
    ['a process that is none', ['--pid', '4194303'], /there is no process 4194303/],
    ['a comparison with one side', ['diff', 'x'], /[Mm]issing 1 required arg/],
  ] as const) {
    test(`with ${what}`, async () => {
      await using base = await temporaryFolder()
      const { code, stderr } = await cliInProcess(['trace-syscalls', ...args, '--out', base.path])
      assert.ok(code === 2 || code === 1, stderr)
      assert.match(stderr, message)
    })
  }
})
