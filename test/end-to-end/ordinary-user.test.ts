/** A user with Ubuntu's defaults takes the remedy from the first output, and pastes it. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { C_COMPILER_MISSING } from '../support/c-compiler.ts'
import { networkMissing } from '../support/network-missing.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { toolMissing } from '../support/tool-missing.ts'
import { ubuntuUser, ubuntuUserMissing } from '../support/ubuntu-user.ts'

const skip =
  ubuntuUserMissing() ||
  C_COMPILER_MISSING ||
  (await networkMissing()) ||
  (await toolMissing('strace'))
const SOURCE = join(import.meta.dirname, '../fixtures/late-acks/member.c')
const MEMBER = ['./member {address} {seed} none', '--nodes', '2', '-d', '2s']
const RUN = ['run', ...MEMBER, '--warmup', '200ms', '--no-bare-rtt', '--no-spans']

const sysctlLines = (text) => text.match(/^ *sudo sysctl .*$/gm)?.map((line) => line.trim()) ?? []

test("with Ubuntu's defaults, strace works, and the first output's one line gives an RTT", {
  skip,
}, async () => {
  await using folder = await temporaryFolder()
  const user = ubuntuUser(folder.path)
  execFileSync('cc', ['-O1', '-pthread', '-o', join(user.project, 'member'), SOURCE])

  const blind = user.swimbench(...RUN)
  assert.equal(blind.status, 0, blind.stderr)
  const [remedy] = sysctlLines(blind.stderr.split('\n', 2).join('\n'))
  assert.ok(remedy, blind.stderr)
  assert.deepEqual([blind.stderr, blind.stdout].map(sysctlLines), [[remedy], [remedy]])
  assert.doesNotMatch(blind.stdout, /patterns\.rtt|--duration/)
  const [page] = globSync(join(user.project, 'results/*/report.html'))
  assert.ok(readFileSync(page, 'utf8').includes(`<code>${remedy}\n</code>`))

  const traced = user.swimbench('trace-syscalls', ...MEMBER, '--no-control', '--json')
  assert.equal(traced.status, 0, traced.stderr)
  const { syscalls, warnings } = JSON.parse(traced.stdout)
  assert.ok(syscalls.calls > 0)
  const { advice } = warnings.find(({ code }) => code === 'rights-missing')
  assert.deepEqual(sysctlLines(advice), [remedy])

  user.paste(remedy)
  const timed = user.swimbench(...RUN, '--json')
  assert.equal(timed.status, 0, timed.stderr)
  assert.ok(JSON.parse(timed.stdout).rtt.count > 0)
  assert.deepEqual(sysctlLines(timed.stderr), [])
})
