/** `swimbench cluster`, scripted through a pipe. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { startCommand } from '../../harness/machine/command.ts'
import { cli, ENTRY } from '../support/cli.ts'

const FAST = ['--probe-interval', '100ms', '--suspicion', '5s', '--base-port', '0', '-n', '3']

describe('swimbench cluster', () => {
  test('shows how members detect a crash, a join and a graceful leave', async () => {
    await using prompt = await startCommand(process.execPath, [ENTRY, 'cluster', ...FAST], {
      stdin: 'pipe',
      environment: { NO_COLOR: '1' },
    })
    const lines = prompt.lines()
    let stdout = ''
    /** Sends a command, and returns what is printed until that matches. */
    const ask = async (command: string, answer: RegExp): Promise<string> => {
      prompt.stdin?.write(`${command}\n`)
      const from = stdout.length
      while (!answer.test(stdout.slice(from))) {
        const { done, value } = await lines.next()
        assert.ok(!done, stdout + prompt.stderrTail)
        stdout += `${value}\n`
      }
      return stdout.slice(from)
    }
    const status = (agents: number) =>
      ask('wait 50ms\nstatus', new RegExp(`^# +agent.*\\n(?:\\d .*\\n){${agents}}`, 'm'))

    // A stall of the machine may cause a suspicion, which is then refuted.
    while ((await status(3)).match(/running +2 of 2/g)?.length !== 3);
    assert.match(await ask('kill 1', /agent 1 is dead/), /agent 1 is suspect/)
    assert.match(await status(3), /^1 .* killed/m)
    await ask('join', /^agent 3 is 127\.0\.0\.1:\d+$/m)
    while (!/^3 .* running +2 of 2/m.test(await status(4)));
    await ask('leave 0', /agent 0 is left/)
    const last = await status(4)
    assert.match(last, /^0 .* left/m)
    assert.match(last, /^3 .* running/m)
    assert.match(stdout, /^ {2}swimbench agent --bind 127\.0\.0\.1:0 --join \S+ --key-file \S+$/m)
    prompt.stdin?.end()
    await Array.fromAsync(lines)
    assert.equal((await prompt.exited).code, 0, prompt.stderrTail)
  })

  test('continues after an invalid command, but then exits with a failure', async () => {
    const stdin = 'kil 1\nkill 7\nstatus\nquit\nstatus\n'
    const { code, stdout } = await cli(['cluster', ...FAST], { stdin })
    assert.equal(code, 1)
    assert.match(stdout, / kil; .* kill\?/)
    assert.match(stdout, /there is no agent 7\. Agents are numbered 0 to 2\./)
    assert.equal(stdout.match(/^# +agent/gm)?.length, 1)
  })
})
