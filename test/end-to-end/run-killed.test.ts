/** `report` recovers what a run had measured when its harness was killed. */
import assert from 'node:assert/strict'
import { appendFileSync, existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { cli } from '../support/cli.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const PROBING = '--no-spans --probe-interval 200ms --probe-timeout 100ms'
const FAST = '--warmup 0 --base-port 0 --no-bare-rtt'
const PYTHON = 'python3 harness/subjects/examples/member.py --bind {address} --join {seeds}'
/** The record ends with the report of the agent that is further behind. */
const BOTH_REPORTED =
  /checkpointNs(?=.*"process":0,[^\n]*"acked"\])(?=.*"process":1,[^\n]*"acked"\]).*"acked"\].*"event":"stats"/s

describe('after SIGKILL', { concurrency: true }, () => {
  for (const [name, subject, awaited] of [
    ['our agent', PROBING.split(' '), BOTH_REPORTED],
    ['another program', [PYTHON], /(?:checkpointNs.*){3}/s],
  ]) {
    test(`a killed run of ${name} is reported as incomplete`, async () => {
      await using folder = await temporaryFolder()
      const out = ['--out', folder.path]
      const journal = join(folder.path, 'traces/killed/journal.jsonl')
      const measured = () =>
        /beganAtNs.*checkpointNs/s.exec(readFileSync(journal, 'utf8'))?.[0] ?? ''
      const isFarEnough = () =>
        existsSync(journal) && [awaited, /"rssBytes":[1-9]/].every((line) => line.test(measured()))
      let timer: NodeJS.Timeout | undefined
      const args = ['run', ...subject, '-n', '2', '-d', '5m', '--name', 'killed']
      const killed = await cli([...args, ...FAST.split(' '), ...out], {
        onOutput(_, kill) {
          timer ??= setInterval(() => isFarEnough() && kill('SIGKILL'), 100)
        },
      }).finally(() => clearInterval(timer))
      assert.equal(killed.code, 137, killed.stderr)
      appendFileSync(journal, '{"process":0,"eve')

      const { code, stdout, stderr } = await cli(['report', 'latest', '--json', ...out])
      assert.equal(code, 0, stderr)
      const { id, outcome, warnings, rtt, probes, durationS, memory, falsePositives } =
        JSON.parse(stdout)
      assert.deepEqual([id, outcome, warnings[0].code], ['killed', 'interrupted', 'run-recovered'])
      assert.ok(durationS > 0)
      assert.equal(typeof falsePositives.deaths, 'number')
      if (name === 'our agent') assert.ok(rtt.count > 0 && rtt.count === probes.acked)
      assert.ok(memory.rssBytesPerAgent > 1e6)
      assert.equal(existsSync(journal), false)
    })
  }
})
