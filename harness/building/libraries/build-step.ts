/** Runs one command of a build, which Ctrl-C ends together with the compilers it started. */
import { text } from 'node:stream/consumers'
import { type CommandOptions, type RunningCommand, startCommand } from '../../machine/command.ts'
import { thisMachine } from '../../machine/doctor/examine.ts'
import { interrupted } from '../../machine/errors.ts'
import { isStopping } from '../../machine/interruption.ts'
import { adviseRootIfRefused } from '../../machine/rights/root-advice.ts'
import { BuildError, type BuildTarget, stepFailure } from './build-failure.ts'
import type { RunStep } from './library.ts'

const STEP_MINUTES_MAX = 30
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

export function stepRunner(target: BuildTarget, cwd: string): RunStep {
  const { name, toolchain, toolchainMin } = target.library
  const subject = `the build of ${name} ${target.version}`
  return async (program, args, environment = {}) => {
    const machine = thisMachine()
    const options = { cwd, environment, install: toolchain.install(machine, toolchainMin) }
    const { stdout, failure } = await runStep(
      subject,
      program,
      args,
      options,
      toolchain.registryAdvice,
    )
    if (failure === undefined) return stdout
    throw await stepFailure(target, failure, machine)
  }
}

/** `failure` is the output of a command that failed. */
type StepResult = { readonly stdout: string; readonly failure?: string }

/** `subject` and `timeoutAdvice` are for error messages. */
export async function runStep(
  subject: string,
  program: string,
  args: readonly string[],
  options: CommandOptions,
  timeoutAdvice = 'Run the build command by hand to see what it waits for.',
): Promise<StepResult> {
  await using step = await startCommand(program, args, {
    ...options,
    wholeTree: true,
    runsAs: 'build',
  })
  const result = await finishStep(step, subject, program, timeoutAdvice)
  if (result.failure !== undefined) adviseRootIfRefused(result.failure)
  return result
}

async function finishStep(
  step: RunningCommand,
  subject: string,
  program: string,
  timeoutAdvice: string,
): Promise<StepResult> {
  let stoppedBy: Error | undefined
  const stop = (reason: Error) => {
    stoppedBy ??= reason
    void step.stop()
  }
  const onSignal = () => stop(interrupted(`${subject} was interrupted`))
  using _timer = setTimeout(() => {
    const message = `${subject} did not finish in ${STEP_MINUTES_MAX} minutes`
    stop(new BuildError('other', message, timeoutAdvice))
  }, STEP_MINUTES_MAX * 60_000)
  for (const signal of SIGNALS) process.on(signal, onSignal)
  // A signal between two steps reached neither of them.
  if (isStopping()) onSignal()
  try {
    const [stdout, exit] = await Promise.all([text(step.stdout), step.exited])
    if (stoppedBy !== undefined) throw stoppedBy
    if (exit.code === 0) return { stdout }
    const killed = exit.signal === undefined ? '' : `${program} was killed by ${exit.signal}`
    return { stdout, failure: [stdout, await step.lastWords(), killed].join('\n') }
  } finally {
    for (const signal of SIGNALS) process.off(signal, onSignal)
  }
}
