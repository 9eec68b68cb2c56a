/**
 * Charges the time in runtimes, libraries and the kernel to the code that caused it. A sample counts for the innermost
 * function of interest in its stack. All lists start with the largest weight.
 */

import { beforeTypeArguments } from '../../stacks/code-origin.ts'
import { isAgent } from '../../stacks/hottest.ts'
import { MEMBER_PROGRAM_FILE } from '../../stacks/layers.ts'
import { busyPart, type Frame, type Profile, type ProfileThread } from '../../stacks/profile.ts'

export type ChargedFunction = { readonly frame: Frame; readonly weight: number }
type Threads = readonly Pick<ProfileThread, 'tree'>[]

/** The last is the debugger that VS Code loads into the process. */
const NOT_OWN_SCRIPT =
  /^node_modules\/|^(?:wasm|evalmachine|data|https?|[a-z]+-extension):|^native |[/.]js-debug[-/]/

/** By the names of their functions. A program that is built on one library may contain another, so the busiest counts. */
const GOSSIP_LIBRARIES: Readonly<Record<string, RegExp>> = {
  memberlist: /(?:^|\/)(?:hashicorp|grafana)\/memberlist\.|^<?memberlist(?:_core)?::/,
  foca: /^<?foca::/,
  chitchat: /^<?chitchat::/,
  ScaleCube: /^io[./]scalecube[./]cluster[./]/,
}

export function chargeOwnFunctions({ frames, kind }: Profile, threads: Threads): ChargedFunction[] {
  // A goroutine without any of the program's code, such as a connection of net/http, counts for the function that it runs.
  if (kind === 'goroutines')
    return charge(
      frames,
      threads,
      ({ layer }) => layer !== 'stdlib',
      ({ name }) => name !== 'runtime.goexit',
    )
  return charge(frames, threads, ownCodeTest(frames))
}

/** Tells which of a profile's frames are the program's own code. */
export function ownCodeTest(frames: readonly Frame[]): (frame: Frame) => boolean {
  // JavaScript has one layer for a program and its dependencies. The built-in agent has layers of its own instead.
  const isOurAgent = frames.some(({ layer }) => isAgent(layer))
  return ({ layer, file }) =>
    layer === 'own' || (layer === 'script' && !isOurAgent && !NOT_OWN_SCRIPT.test(file))
}

export function isGossipLibrary({ name }: Frame): boolean {
  return Object.values(GOSSIP_LIBRARIES).some((pattern) => pattern.test(beforeTypeArguments(name)))
}

/**
 * Charges time to the gossip library's functions, except its callbacks into the program. Undefined if none was sampled,
 * or if the library is the own code.
 */
export function chargeGossipLibrary(
  { frames }: Profile,
  threads: Threads,
):
  | { readonly name: string; readonly weight: number; readonly functions: ChargedFunction[] }
  | undefined {
  return Object.entries(GOSSIP_LIBRARIES)
    .map(([name, pattern]) => {
      const functions = charge(
        frames,
        threads,
        ({ name, layer }) => layer === 'own' || pattern.test(beforeTypeArguments(name)),
      ).filter(({ frame }) => frame.layer !== 'own')
      return { name, functions, weight: functions.reduce((sum, { weight }) => sum + weight, 0) }
    })
    .filter(({ weight }) => weight > 0)
    .sort((a, b) => b.weight - a.weight)[0]
}

/**
 * In a stack without a function of interest, the outermost that is a substitute is charged. The work of swimbench's member
 * program is charged to no function, not even to the library that calls it back.
 */
function charge(
  frames: readonly Frame[],
  threads: Threads,
  isOfInterest: (frame: Frame) => boolean,
  isSubstitute: (frame: Frame) => boolean = () => false,
): ChargedFunction[] {
  const weights = new Map<Frame, number>()
  const isOurs = ({ file }: Frame) => file === MEMBER_PROGRAM_FILE
  const chargeable = frames.map((frame) =>
    isOurs(frame) || isOfInterest(frame) ? frame : undefined,
  )
  const substitutes = frames.map((frame) => (isSubstitute(frame) ? frame : undefined))
  for (const { tree } of threads) {
    const { self } = busyPart(tree, frames)
    const owners: (Frame | undefined)[] = []
    tree.frames.forEach((id, node) => {
      const owner = chargeable[id] ?? owners[tree.parents[node] ?? -1] ?? substitutes[id]
      owners.push(owner)
      const weight = self[node] ?? 0
      if (owner !== undefined && weight > 0) weights.set(owner, (weights.get(owner) ?? 0) + weight)
    })
  }
  return [...weights]
    .filter(([frame]) => !isOurs(frame))
    .map(([frame, weight]) => ({ frame, weight }))
    .sort((a, b) => b.weight - a.weight)
}
