import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  stepFailure,
  toolchainProblem,
} from '../../../../harness/building/libraries/build-failure.ts'
import { library as kinship } from '../../../../harness/subjects/kinship/library.ts'
import { library as memberlist } from '../../../../harness/subjects/memberlist/library.ts'
import { library as scalecube } from '../../../../harness/subjects/scalecube/library.ts'
import { fakeMachine } from '../../../support/fake-machine.ts'

const OUTPUTS = [
  [
    memberlist,
    'old-toolchain',
    'go: m@v0.8.0 requires go >= 1.27.0 (running go 1.26.8; GOTOOLCHAIN=local)',
  ],
  [
    memberlist,
    'old-toolchain',
    'util.go:14:2: package slices is not in GOROOT (/usr/lib/go-1.19/src/slices)',
  ],
  [
    memberlist,
    'unknown-version',
    'go.mod:3: require m: version "v9.9.9" invalid: should be v0 or v1, not v9',
  ],
  [
    memberlist,
    'unknown-version',
    'go: m@v0.99.0: reading http://proxy/m/@v/v0.99.0.mod: 404 Not Found',
  ],
  [
    memberlist,
    'unreachable-registry',
    'contract.go:16:2: m@v0.7.0: Get "http://proxy": dial tcp 127.0.0.1:9: connect: network is unreachable',
  ],
  [memberlist, 'incompatible-api', '# member\n./member.go:22:26: undefined: memberlist.Create'],
  [memberlist, 'other', '# m\n../checkout/util.go:9:24: too many return values'],
  [memberlist, 'other', 'contract.go:16:2: m@v0.7.0: write /cache/m.zip: no space left on device'],
  [
    kinship,
    'unknown-version',
    'ERROR: Could not find a version that satisfies the requirement kinship==9.9.9 (from versions: 0.4.0)',
  ],
  [
    kinship,
    'unreachable-registry',
    'WARNING: Retrying after connection broken by NewConnectionError\nERROR: Could not find a version',
  ],
  [
    scalecube,
    'unknown-version',
    '[ERROR] Could not find artifact io.scalecube:scalecube-cluster:jar:9.9.9 in central',
  ],
  [
    scalecube,
    'unreachable-registry',
    '[ERROR] Could not transfer artifact a:b:pom:1 from/to x: Network is unreachable',
  ],
  [
    scalecube,
    'incompatible-api',
    'ScalecubeMember.java:85: error: incompatible types: Address cannot be converted to String',
  ],
] as const

test("a failed build is classified by its tool's output", async () => {
  for (const [library, kind, output] of OUTPUTS) {
    assert.equal(
      (await stepFailure({ library, version: '1.0.0' }, output, fakeMachine())).kind,
      kind,
      output,
    )
  }
})

test("a build error shows the proxy's URL without its password", async () => {
  const output = 'reading https://me:secret@proxy/m/@v/v1.0.0.mod: 404 Not Found'
  const { message } = await stepFailure(
    { library: memberlist, version: 'v1.0.0' },
    output,
    fakeMachine(),
  )
  assert.ok(message.includes('https://***@proxy/m/@v/v1.0.0.mod'), message)
})

test('Go is too old for the pinned memberlist below 1.27, unless it upgrades itself', async () => {
  const problem = async (go: string, mode: string, version = memberlist.pinned) => {
    const programs = {
      'go version': { text: `go version go${go} linux/amd64` },
      'go env GOTOOLCHAIN': { text: mode },
    }
    return (await toolchainProblem({ library: memberlist, version }, fakeMachine({ programs })))
      ?.kind
  }
  assert.equal(await problem('1.19.8', ''), 'old-toolchain')
  assert.equal(await problem('1.9', ''), 'old-toolchain')
  assert.equal(await problem('1.26.4', 'local'), 'old-toolchain')
  assert.equal(await problem('1.26.4', 'auto'), undefined)
  assert.equal(await problem('1.27.0', 'local'), undefined)
  assert.equal(await problem('1.19.8', '', 'v0.3.1'), undefined)
})
