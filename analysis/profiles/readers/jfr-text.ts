/** Reads the samples of a Java Flight Recorder recording, as `jfr print --events jdk.ExecutionSample` prints them. */
import { linesOf } from '../../records/text-lines.ts'
import { JVM_FILE } from '../../stacks/code-origin.ts'
import { javaName } from '../../stacks/frame-name.ts'
import type { Profile } from '../../stacks/profile.ts'
import { ProfileBuilder } from '../../stacks/profile-builder.ts'

const SAMPLE = 'jdk.ExecutionSample {'
const THREAD = /^sampledThread = "(.*)" \(/
/** `Member.probe(int) line: 12`. */
const METHOD = /^([^\s(]+)\(/

export function isJfrText(head: string): boolean {
  return head.includes(SAMPLE)
}

export function parseJfrText(text: string, title: string): Profile {
  const builder = new ProfileBuilder('on-cpu')
  /** The frames are innermost first. */
  let sample: { thread: string; readonly frames: number[] } | undefined
  for (const whole of linesOf(text)) {
    const line = whole.trim()
    if (line === SAMPLE) sample = { thread: '', frames: [] }
    if (sample === undefined) continue
    sample.thread = THREAD.exec(line)?.[1] ?? sample.thread
    const method = METHOD.exec(line)?.[1]
    if (method !== undefined)
      sample.frames.push(builder.frame({ name: javaName(method), file: JVM_FILE, line: 0 }))
    if (line === '...') builder.problem('stacks lack their outermost callers')
    if (line !== '}') continue
    const { frames } = sample
    if (frames.length === 0) frames.push(builder.frame({ name: '[unknown]', file: '', line: 0 }))
    if (!builder.admits(frames.length)) break
    const thread = builder.thread(sample.thread)
    thread.hit(thread.stack(frames.reverse()), 1, 1)
    sample = undefined
  }
  if (sample !== undefined) builder.problem('samples skipped: cut off')
  return builder.build({ title, unit: 'samples', durationS: undefined })
}
