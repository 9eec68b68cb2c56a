import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { ToolUnavailableError, UserError } from '../../../harness/machine/errors.ts'
import { attachFirst, chooseTool } from '../../../harness/syscalls/choose-tool.ts'
import { type FakeMachine, fakeMachine } from '../../support/fake-machine.ts'

const TOOLS: FakeMachine['programs'] = {
  'bpftrace --version': { text: 'bpftrace v0.17.0' },
  'perf --version': { text: 'perf version 6.1.187' },
  'strace --version': { text: 'strace -- version 6.1' },
}
const WHOLE: FakeMachine = {
  isRoot: true,
  programs: TOOLS,
  files: {
    '/sys/kernel/btf/vmlinux': '',
    '/sys/kernel/tracing/events/raw_syscalls/sys_enter/id': '21',
  },
}

async function chosen(machine: FakeMachine): Promise<string> {
  const { tool, why } = await chooseTool('auto', fakeMachine(machine))
  return `${tool.name}: ${why}`
}

describe('the choice of tracer', () => {
  test('is the available one with the lowest overhead', async () => {
    assert.match(await chosen(WHOLE), /^bpftrace: it has the lowest overhead$/)
    const { 'bpftrace --version': _, ...others } = TOOLS
    assert.match(
      await chosen({ ...WHOLE, programs: others }),
      /^perf: .*; bpftrace is not installed$/,
    )
    assert.match(
      await chosen({ ...WHOLE, isRoot: false }),
      /^strace: .*; bpftrace needs root; perf needs root/,
    )
  })

  test('is the requested one, or an error', async () => {
    const { tool, version, why } = await chooseTool('strace', fakeMachine(WHOLE))
    assert.deepEqual([tool.name, version, why], ['strace', '6.1', undefined])
    await assert.rejects(
      chooseTool('bpftrace', fakeMachine({ ...WHOLE, isRoot: false })),
      (error) =>
        error instanceof ToolUnavailableError &&
        error.message === 'bpftrace needs root' &&
        error.suggestion.includes('\nsudo env '),
    )
  })

  test('fails if none is available, with the reason for each', async () => {
    await assert.rejects(
      chooseTool('auto', fakeMachine()),
      /no system call tracer is available: bpftrace is not installed; perf is not installed.*; strace is not installed/,
    )
  })
})

describe('a tracer that cannot attach', () => {
  async function attach(choice: 'auto' | 'bpftrace', failing: readonly string[]) {
    const warnings: string[] = []
    const used = await attachFirst(
      await chooseTool(choice, fakeMachine(WHOLE)),
      async ({ tool: { name } }) => {
        if (failing.includes(name)) throw new UserError(`${name} could not attach`)
        return name
      },
      ({ message }) => warnings.push(message),
    )
    return { used, warnings }
  }

  test('is replaced by the next one, with a warning', async () => {
    assert.deepEqual(await attach('auto', []), { used: 'bpftrace', warnings: [] })
    assert.deepEqual(await attach('auto', ['bpftrace', 'perf']), {
      used: 'strace',
      warnings: [
        'fell back to perf because bpftrace could not attach',
        'fell back to strace because perf could not attach',
      ],
    })
  })

  test('is an error if the user chose it, or if it is the last', async () => {
    await assert.rejects(attach('bpftrace', ['bpftrace']), /bpftrace could not attach/)
    await assert.rejects(attach('auto', ['bpftrace', 'perf', 'strace']), /strace could not attach/)
  })
})

test('no other tracer is tried on a full disk', async () => {
  const cause = Object.assign(new Error('no space left on device'), { code: 'ENOSPC' })
  const full = new UserError('cannot be written', { cause })
  const first = await chooseTool('auto', fakeMachine(WHOLE))
  const attached = attachFirst(
    first,
    () => Promise.reject(full),
    ({ message }) => assert.fail(message),
  )
  await assert.rejects(attached, full)
})
