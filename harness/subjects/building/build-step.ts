/** Runs one command of a build, which Ctrl-C ends together with the compilers it started. */
import { text } from 'node:stream/consumers'
import { startCommand } from '../../machine/command.ts'
import { thisMachine } from '../../machine/doctor/examine.ts'
import { interrupted } from '../../machine/errors.ts'
import { BuildError, type BuildTarget, stepFailure } from './build-failure.ts'
import type { RunStep } from './library.ts'

const STEP_MINUTES_MAX = 30
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

export function stepRunner(target: BuildTarget, cwd: string): RunStep {
  const { name, toolchain, toolchainMin } = target.library
  const subject = `the build of ${name} ${target.version}`
  return async (program, args, environment = {}) => {
    const machine = thisMachine()
    const install = toolchain.install(machine, toolchainMin)
    const options = { cwd, environment, install, wholeTree: true }
    await using step = await startCommand(program, args, options)
    let stoppedBy: Error | undefined
    const stop = (reason: Error) => {
      stoppedBy ??= reason
      void step.stop()
    }
    const onSignal = () => stop(interrupted(`${subject} was interrupted`))
    using _timer = setTimeout(() => {
      const message = `${subject} did not finish in ${STEP_MINUTES_MAX} minutes`
      stop(new BuildError('other', message, toolchain.registryAdvice))
    }, STEP_MINUTES_MAX * 60_000)
    for (const signal of SIGNALS) process.on(signal, onSignal)
    try {
      const [stdout, exit] = await Promise.all([text(step.stdout), step.exited])
      if (stoppedBy !== undefined) throw stoppedBy
      if (exit.code === 0) return stdout
      const killed = exit.signal === undefined ? '' : `${program} was killed by ${exit.signal}`
      throw await stepFailure(target, [stdout, await step.lastWords(), killed].join('\n'), machine)
    } finally {
      for (const signal of SIGNALS) process.off(signal, onSignal)
    }
  }
}
