/** A command loads only the features that it uses. These run from source, because a bundle hides its modules. */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { promisify } from 'node:util'
import { CHEAP_CLI } from '../support/cli.ts'
import { featureOf } from '../support/layout-rules.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const ROOT = new URL('../../', import.meta.url).href
/** A command declares its flags before it knows which are set, so it may load the options of any feature. */
const OPTIONS = /options(?:\.ts$|\/)/

async function featuresLoadedBy(command: string) {
  await using folder = await temporaryFolder()
  const list = join(folder.path, 'modules.txt')
  const args = [
    '--import',
    './test/support/list-modules.ts',
    ...CHEAP_CLI,
    'harness/cli/main.ts',
    ...command.split(' '),
    '--out',
    folder.path,
  ]
  await promisify(execFile)(process.execPath, args, { env: { ...process.env, MODULE_LIST: list } })
  const paths = (await readFile(list, 'utf8')).replaceAll(ROOT, '').split('\n')
  const features = paths
    .filter((path) => /^(?:analysis|harness)\//.test(path) && !OPTIONS.test(path))
    .flatMap((path) => featureOf(path) ?? [])
  return [...new Set(features)].sort()
}

for (const [command, features] of Object.entries({
  // No probe of this preset can time out in so short a run, so the run is healthy on a busy machine too.
  'run --nodes 2 --preset wan --duration 1s --warmup 0 --no-bare-rtt': ['peers', 'run'],
  'explain test/fixtures/flapping/tcpdump-any.pcap.gz': ['explain'],
  'flamegraph test/fixtures/samples/cpu.pprof': ['capture', 'profiles', 'run'],
  'trace-syscalls test/fixtures/strace/go-udp-pings.txt.gz': ['capture', 'run', 'syscalls'],
  'check --simulate --case crash --runs 1': ['check', 'measurements', 'peers', 'run'],
})) {
  test(`${command.split(' ')[0]} loads only ${features.join(', ')}`, async () => {
    assert.deepEqual(await featuresLoadedBy(command), features)
  })
}
