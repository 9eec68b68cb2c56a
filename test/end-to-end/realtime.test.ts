/** Real-time priority for programs other than our agent. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { findProgram } from '../../harness/machine/command.ts'
import { cli } from '../support/cli.ts'
import { PRIVILEGE_STAYS, REALTIME_MISSING, WITHOUT_PRIVILEGE } from '../support/realtime.ts'
import { isGone } from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const SPINNING_MEMBER = join(import.meta.dirname, '../fixtures/c/spinning-member.c')
/** Two members learn of each other through a file beside the script. */
const JOIN = `
  echo '{"event":"ready"}'
  echo "$1" >> "$0.members"
  until peer=$(grep -Fxv "$1" "$0.members"); do sleep 0.05; done
  printf '{"event":"member","peer":"%s","state":"alive"}\\n' "$peer"
`
const FLAGS = ['--realtime', '--nodes', '2', '--warmup', '0', '--no-bare-rtt']

function memberIn(folder: string, afterJoin: string): string {
  writeFileSync(join(folder, 'member.sh'), JOIN + afterJoin)
  return `sh ${folder}/member.sh {address} {seeds}`
}

function recordIn(folder: string) {
  const [path] = globSync(join(folder, 'results/*/record.json'))
  const record = JSON.parse(readFileSync(path, 'utf8'))
  const isLost = record.warnings.some(({ code }) => code === 'realtime-lost')
  return { ...record, priority: { isKept: record.measuredUnder.realtime, isLost } }
}

describe('run --realtime', { skip: REALTIME_MISSING }, () => {
  test('records that an idle member kept the priority', async () => {
    await using out = await temporaryFolder()
    const { code, stderr } = await cli([
      'run',
      memberIn(out.path, 'read line'),
      ...FLAGS,
      '-d',
      '1s',
      '--out',
      out.path,
    ])
    assert.equal(code, 0, stderr)
    assert.deepEqual(recordIn(out.path).priority, { isKept: true, isLost: false })
  })

  test('is refused without the privilege', { skip: PRIVILEGE_STAYS }, async () => {
    await using out = await temporaryFolder()
    const args = ['run', memberIn(out.path, 'read line'), ...FLAGS, '--out', out.path]
    const { code, stderr } = await cli(args, { under: WITHOUT_PRIVILEGE })
    assert.equal(code, 1)
    assert.match(stderr, /CAP_SYS_NICE/)
  })

  test('takes the priority from a member that spins in every thread, and ends at Ctrl-C', {
    skip: findProgram('cc') === undefined && 'cc is missing: apt-get install gcc',
  }, async () => {
    await using out = await temporaryFolder()
    const [member, lowered] = ['member', 'lowered'].map((name) => join(out.path, name))
    execFileSync('cc', ['-pthread', '-o', member, SPINNING_MEMBER])
    let send: ((signal: NodeJS.Signals) => void) | undefined
    using poll = setInterval(() => {
      if (send === undefined || !existsSync(lowered)) return
      clearInterval(poll)
      send('SIGINT')
    }, 50)
    const command = memberIn(out.path, `exec ${member} ${lowered}`)
    const { code, stderr } = await cli(['run', command, ...FLAGS, '-d', '30s', '--out', out.path], {
      onOutput(_, signal) {
        send = signal
      },
    })
    assert.equal(code, 130, stderr)
    const { priority, perAgent } = recordIn(out.path)
    assert.deepEqual(priority, { isKept: false, isLost: true })
    assert.deepEqual([perAgent[0].outcome, isGone(perAgent[0].pid)], ['stopped', true])
  })
})
