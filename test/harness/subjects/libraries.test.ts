import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { configProblems } from '../../../agent/protocol/validate-config.ts'
import { library as dskitLibrary } from '../../../harness/subjects/dskit/dskit.ts'
import { kinship } from '../../../harness/subjects/kinship/kinship.ts'
import { library as kinshipLibrary } from '../../../harness/subjects/kinship/library.ts'
import { LIBRARIES } from '../../../harness/subjects/libraries.ts'
import { library as memberlistLibrary } from '../../../harness/subjects/memberlist/library.ts'
import { library as scalecubeLibrary } from '../../../harness/subjects/scalecube/library.ts'
import { scalecube } from '../../../harness/subjects/scalecube/scalecube.ts'
import { library as serfLibrary } from '../../../harness/subjects/serf/library.ts'

const FOLDER = new URL('../../../harness/subjects/', import.meta.url)

test('the pinned version that records name is the one in the manifest', () => {
  const manifests = [
    [memberlistLibrary, 'go.mod', /hashicorp\/memberlist (\S+)/],
    [serfLibrary, 'go.mod', /hashicorp\/serf (\S+)/],
    [dskitLibrary, 'go.mod', /grafana\/dskit (\S+)/],
    [kinshipLibrary, 'requirements.txt', /kinship==(\S+)/],
    [scalecubeLibrary, 'pom.xml', /<library.version>([^<]+)/],
  ] as const
  for (const [{ name, pinned }, file, pattern] of manifests) {
    assert.equal(
      pattern.exec(readFileSync(new URL(`${name}/${file}`, FOLDER), 'utf8'))?.[1],
      pinned,
    )
  }
})

test("every library's presets are valid", () => {
  for (const { name, presets, configure = () => assert.fail(name) } of LIBRARIES) {
    for (const preset of presets) {
      assert.deepEqual(configProblems(configure(preset, {})), [], name)
    }
  }
  assert.deepEqual(
    configProblems(kinship.configure?.('lan', { probeIntervalMs: 5000 }) ?? assert.fail()),
    [],
  )
})

test("kinship's confirmations do not depend on its suspicion multiplier", () => {
  const config = kinship.configure?.('lan', { probeIntervalMs: 500, suspicionMs: 4000 })
  assert.deepEqual([config?.suspicionMs, config?.confirmationCount], [4000, 3])
})

test("scalecube's detection time grows with the bit length of the cluster size", () => {
  const protocol = scalecube.configure?.('lan', {}) ?? assert.fail()
  const earliest = [3, 4, 7, 8].map((nodes) => scalecube.predictDetection?.(protocol, nodes).minMs)
  assert.deepEqual(earliest, [11_000, 16_000, 16_000, 21_000])
  assert.equal(scalecube.configure?.('lan', { probeIntervalMs: 200 }).suspicionMs, 1000)
})
