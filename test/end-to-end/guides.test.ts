/**
 * Runs the commands of each guide in order, in a folder with the files that they name. `test/docs/guide-steps.ts` says
 * how each is shortened. Only exit codes and the kind of output are checked, because the machine may be busy.
 */
import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, copyFileSync, cpSync, globSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { describe, test } from 'node:test'
import { findProgram } from '../../harness/machine/command.ts'
import { memberlist } from '../../harness/subjects/memberlist/memberlist.ts'
import { serf } from '../../harness/subjects/serf/serf.ts'
import { commandsOf, GUIDES, shortened, stepOf } from '../docs/guide-steps.ts'
import { ENTRY, plainEnvironment } from '../support/cli.ts'
import { cliInProcess } from '../support/cli-in-process.ts'
import { wordsOf } from '../support/example-commands.ts'
import { implementationMissing } from '../support/implementation-missing.ts'
import { emptyCharts, simulationsInThisThread, untunedHeap, useMocks } from '../support/mocks.ts'
import { networkMissing } from '../support/network-missing.ts'
import { OtlpReceiver } from '../support/otlp-receiver.ts'
import { perfMissing } from '../support/perf-missing.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { toolMissing } from '../support/tool-missing.ts'

useMocks(emptyCharts, simulationsInThisThread, untunedHeap)

const MISSING = {
  project: (await networkMissing()) || (findProgram('python3') === undefined && 'needs python3'),
  serf: await implementationMissing(serf),
  memberlist: await implementationMissing(memberlist),
  perf: await perfMissing(),
  tracer: await toolMissing('strace'),
}

const SAMPLES = {
  'samples/strace.txt': ['member.strace', 'before.strace', 'after.strace'],
  'samples/cpu.pprof': ['cpu.pprof', 'before.pprof', 'after.pprof'],
  'samples/swim-rs.txt': ['logs/node1.log'],
  'packets/crash-and-pause.pcap.gz': ['flap.pcap'],
}

const ADAPTER = `export default {
  name: 'example',
  command: ({ address, seeds }) => [
    'python3', 'member.py', '--bind', address, ...seeds.flatMap((seed) => ['--join', seed]),
  ],
  guarantees: () => ({ detectionMs: 8000, repairMs: 8000, toleratedOutageMs: 500 }),
}`

function addSamples(folder: string): void {
  for (const [fixture, names] of Object.entries(SAMPLES)) {
    for (const name of names) cpSync(join('test/fixtures', fixture), join(folder, name))
  }
  cpSync('test/fixtures/udp-blocked', folder, { recursive: true })
  const nights = Array.from(
    { length: 30 },
    (_, night) => (night < 18 ? 100 : 130) + ((night * 7) % 5),
  )
  writeFileSync(join(folder, 'nightly.txt'), nights.join('\n'))
  writeFileSync(join(folder, 'gossip.key'), Buffer.alloc(32, 'guide').toString('base64'))
}

function addStoredRuns(folder: string): void {
  for (const run of ['results/reference-steady', 'results/reference-crash']) {
    cpSync(run, join(folder, run), { recursive: true })
  }
}

/** The Python example with its adapter. It has two commits, and a change that is not committed. */
function addProject(folder: string): void {
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=T', '-c', 'user.email=t@example.org', ...args], {
      cwd: folder,
    })
  copyFileSync('harness/subjects/examples/member.py', join(folder, 'member.py'))
  writeFileSync(join(folder, 'swimbench.adapter.ts'), ADAPTER)
  writeFileSync(join(folder, '.gitignore'), 'results/\ntraces/\n')
  git('init', '--quiet', '--initial-branch', 'main')
  for (const version of ['first', 'second']) {
    git('add', '.')
    git('commit', '--quiet', '--message', version)
    appendFileSync(join(folder, 'member.py'), `# after the ${version} commit\n`)
  }
}

/** Stands for the running process that a guide attaches to. */
async function startAgent(cleanUp: AsyncDisposableStack): Promise<string> {
  const agent = spawn(process.execPath, [ENTRY, 'agent', '--bind', '127.0.0.1:0', '--json'], {
    env: plainEnvironment(),
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  const ended = once(agent, 'exit')
  cleanUp.defer(async () => {
    agent.kill()
    await ended
  })
  const [line] = await once(createInterface(agent.stdout), 'line')
  return JSON.parse(line).agent
}

async function follow(steps, cwd: string): Promise<void> {
  await using cleanUp = new AsyncDisposableStack()
  for (const { command, step } of steps) {
    const provided: Record<string, string> = {}
    if (step.needs?.includes('agent')) provided['{agent}'] = await startAgent(cleanUp)
    if (step.needs?.includes('collector')) {
      provided['{collector}'] = cleanUp.use(await OtlpReceiver.start()).endpoint
    }
    const args = shortened(wordsOf(`swimbench ${command}`), step).flatMap((word) =>
      word.includes('*') ? globSync(word, { cwd }).sort() : (provided[word] ?? word),
    )
    const { code, stdout, stderr } = await cliInProcess(args, {
      cwd,
      environment: { COLUMNS: '200' },
    })
    const shown = `swimbench ${args.join(' ')}\nexit code ${code}\n${stdout}${stderr}`
    assert.ok((step.codes ?? [0]).includes(code), shown)
    assert.match(stdout, step.prints, shown)
  }
}

describe('the guides', () => {
  for (const page of GUIDES) {
    const steps = commandsOf(page)
      .map((command) => ({ command, step: stepOf(command) }))
      .filter(({ step }) => !('because' in step))
    if (steps.length === 0) continue
    const needs = steps.flatMap(({ step }) => step.needs ?? [])
    const skip = needs.map((need) => MISSING[need]).find(Boolean)

    test(page, { skip }, async () => {
      await using folder = await temporaryFolder()
      if (needs.includes('project')) addProject(folder.path)
      else addSamples(folder.path)
      if (needs.includes('stored')) addStoredRuns(folder.path)
      await follow(steps, folder.path)
    })
  }
})
