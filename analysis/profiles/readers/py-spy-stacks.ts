/** Reads the collapsed stacks that py-spy writes with `--format raw --threads`. */
import { linesOf } from '../../records/text-lines.ts'
import type { Profile } from '../../stacks/profile.ts'
import { ProfileBuilder } from '../../stacks/profile-builder.ts'

const LINE = /^thread \((\w+)\)(?:: ([^;]*))?(?:;(.*))? (\d{1,15})$/
const FRAME = /^(\S+) \((.*?)(?::-?\d+)?\)$/
/** A path may contain a semicolon. */
const BETWEEN_FRAMES = /(?<=\));/

export function parsePySpyStacks(text: string, frequencyHz: number, durationS: number): Profile {
  const builder = new ProfileBuilder('on-cpu')
  for (const line of linesOf(text)) {
    const [, tid, threadName = 'python', stack, digits] = LINE.exec(line) ?? []
    if (digits === undefined) {
      if (line !== '') builder.problem('unrecognized lines')
      continue
    }
    const frames = (stack?.split(BETWEEN_FRAMES) ?? []).map((frame) => {
      const [, name = frame, file = ''] = FRAME.exec(frame) ?? []
      return builder.frame({ name, file, line: 0 })
    })
    const count = Number(digits)
    const thread = builder.thread(threadName, Number(tid))
    thread.hit(thread.stack(frames), count / frequencyHz, count)
  }
  return builder.build({ title: '', unit: 'seconds', counts: 'samples', durationS })
}
