/**
 * Keeps the inspected member running through any scenario, because a tool cannot follow a member into a new process.
 * The member stays in `members`, so that a partition puts it on one side instead of leaving it as a bridge between both.
 */
import type { End, Member, Stage } from '../../run/scenarios/scenario.ts'

/** `onSkipped` is called for each fault that would have stopped `survivor`. Network faults still reach it. */
export function withSurvivor(stage: Stage, survivor: Member, onSkipped: () => void): Stage {
  const othersOf = (members: readonly Member[]): Member[] =>
    members.filter((member) => member !== survivor)
  let isPresumedDown = false
  const skip = async (): Promise<End> => {
    onSkipped()
    isPresumedDown = true
    // A scenario may repeat the fault in a loop, which must let time pass.
    await stage.wait(stage.probeIntervalMs)
    return async () => {
      isPresumedDown = false
    }
  }
  return {
    ...stage,
    // A scenario that does not pick its victim at random usually takes one of the first members or the last.
    get members() {
      const { members } = stage
      return members.includes(survivor) ? othersOf(members).toSpliced(-1, 0, survivor) : members
    },
    pick(from, count) {
      const others = othersOf(from)
      return stage.pick(count <= others.length ? others : from, count)
    },
    crash: (member) => (member === survivor ? skip() : stage.crash(member)),
    leave: (member) => (member === survivor ? skip() : stage.leave(member)),
    pause: (member) => (member === survivor ? skip() : stage.pause(member)),
    misconfigure: (member, settings) =>
      member === survivor ? skip() : stage.misconfigure(member, settings),
    move: async (member, options) => (member === survivor ? member : stage.move(member, options)),
    replace: async (member, options) =>
      member === survivor ? undefined : stage.replace(member, options),
    declaredDead: async (member) =>
      member === survivor && isPresumedDown ? false : stage.declaredDead(member),
  }
}
