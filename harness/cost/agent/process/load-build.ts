/** Loads the modules of another commit's agent. They are typed as today's, which they have matched since 0.5.0. */
import crypto from 'node:crypto'
import { existsSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { setFlagsFromString } from 'node:v8'
import type { AgentHost } from '../../../../agent/runtime/agent-host.ts'
import type { seededRandom } from '../../../../agent/runtime/random.ts'
import type { clusterKeys } from '../../../../agent/wire/cluster-keys.ts'
import type { decodeMessage, encodeMessage } from '../../../../agent/wire/codec.ts'
import type { decodeState, encodeState } from '../../../../agent/wire/state-codec.ts'

export type Build = {
  readonly AgentHost: typeof AgentHost
  readonly seededRandom: typeof seededRandom
  readonly clusterKeys: typeof clusterKeys
  readonly decodeMessage: typeof decodeMessage
  readonly encodeMessage: typeof encodeMessage
  readonly decodeState: typeof decodeState
  readonly encodeState: typeof encodeState
}

const MODULES: Readonly<Record<keyof Build, string>> = {
  AgentHost: 'runtime/agent-host.js',
  seededRandom: 'runtime/random.js',
  clusterKeys: 'wire/cluster-keys.js',
  decodeMessage: 'wire/codec.js',
  encodeMessage: 'wire/codec.js',
  decodeState: 'wire/state-codec.js',
  encodeState: 'wire/state-codec.js',
}

/** Changes global state, so it is only for a process of its own. */
export async function loadBuild(tree: string): Promise<Build> {
  // The agent draws its first sequence number here, and the recorded acks must match it in every replay.
  Object.assign(crypto, { randomInt: (): number => 1 })
  syncBuiltinESMExports()
  // A function would otherwise be parsed, comments included, in the phase that first calls it.
  setFlagsFromString('--no-lazy')
  const build: Record<string, unknown> = {}
  for (const [name, module] of Object.entries(MODULES)) {
    const path = join(tree, 'dist', 'agent', module)
    if (existsSync(path)) build[name] = (await import(pathToFileURL(path).href))[name]
    if (build[name] === undefined)
      throw new Error(`it has no ${name} in agent/${module}, unlike the releases since 0.5.0`)
  }
  setFlagsFromString('--lazy')
  return build as Build
}
