/** Recognizes the functions of interpreters and event loops, which run a program's code and say nothing about it. */
import type { Frame } from '../../stacks/profile.ts'

type Interpreter = {
  /** The name under which all its samples are ranked. */
  readonly name: string
  readonly holds: (frame: Pick<Frame, 'name' | 'file'>) => boolean
  /** Set if it stands in for the program's functions: how to see those. */
  readonly remedy?: string
}

export const PYTHON_REMEDY =
  'The Python functions have no names in this profile. To see them, run `pip install py-spy`, and then flamegraph with --backend py-spy'

export const EVENT_LOOP = 'the event loop'

export const INTERPRETERS: readonly Interpreter[] = [
  {
    name: 'the Python interpreter',
    holds: ({ name, file }) =>
      /^_?Py(?:[A-Z][A-Za-z]+)?_/.test(name) || /^(?:lib)?python[\d.]*(?:\.so|$)/.test(file),
    remedy: PYTHON_REMEDY,
  },
  {
    name: 'the Java interpreter',
    holds: ({ name }) => name === 'Interpreter',
    remedy:
      'The interpreted Java methods have no names in this profile. To see them, run flamegraph with --backend async-profiler',
  },
  {
    name: EVENT_LOOP,
    holds: ({ file }) => /(?:^|\/)(?:asyncio\/\w+|selectors)\.py$/.test(file),
  },
]

export function interpreterOf(frame: Pick<Frame, 'name' | 'file'>): Interpreter | undefined {
  return INTERPRETERS.find(({ holds }) => holds(frame))
}
