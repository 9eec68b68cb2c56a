/** `check`, from arguments to the stored result. */
import { basename, dirname } from 'node:path'
import type { Interfaces } from '@oclif/core'
import { CASE_NAMES } from '../../../analysis/conformance/guarantees.ts'
import { limitsOf } from '../../../analysis/conformance/limits.ts'
import { shellWord } from '../../../analysis/figures/shell-word.ts'
import { junitXml } from '../../../analysis/reports/check/junit.ts'
import type { WrittenCheck } from '../../check/check.ts'
import { speaksContract } from '../../cluster/implementations/from-adapter.ts'
import { swimbench } from '../../cluster/implementations/own-agent.ts'
import { UserError } from '../../machine/errors.ts'
import { refuseUnwritable } from '../../machine/files/writable.ts'
import { writeWhole } from '../../machine/files/write.ts'
import { checkArgs, checkFlags } from '../flags/check-flags.ts'
import { foldersOf } from '../flags/run-flags.ts'
import { refuseInvalidGuarantees, statedGuarantees } from '../flags/stated-guarantees.ts'
import { checkProgress } from '../terminal/check-progress.ts'
import type { Frontend } from './frontend.ts'
import { parseArguments } from './parse-arguments.ts'

/** Flags that the command for repeating a case replaces, or does not need. */
const NOT_REPEATED = [
  'case',
  'seed',
  'jobs',
  'attempts',
  'junit',
  'json',
  'full',
  'open',
  'out',
  'quiet',
]

export async function checkJob(argv: readonly string[], frontend: Frontend): Promise<WrittenCheck> {
  const { args, flags, raw } = await parseArguments(argv, checkFlags, checkArgs)
  const { junit, seed, jobs, attempts } = flags
  if (CASE_NAMES.some((name) => name === args.what)) {
    throw new UserError(`${args.what} is a case, not an implementation`, {
      suggestion: `Did you mean --case ${args.what}?`,
      exitCode: 2,
    })
  }
  refuseInvalidGuarantees(flags)
  if (junit !== undefined) await refuseUnwritable(junit, '--junit')
  const display = frontend.runDisplay({ quiet: flags.quiet, ui: false })
  const { measuredProgram } = await import('../flags/measured-program.ts')
  const measured = await measuredProgram(
    args.what,
    { ...flags, transport: 'auto', realtime: false },
    (text) => display.note(text),
  )
  const { protocol } = measured
  const traits = measured.program ?? swimbench
  const guarantees = statedGuarantees(flags, protocol, traits.guarantees?.(protocol))
  const warmupMs = flags.warmup ?? guarantees.warmupMs ?? traits.warmupMs ?? 0
  const adapter = measured.program?.adapted?.adapter
  const leavesBySignal =
    adapter !== undefined && (adapter.leave !== undefined || !speaksContract(adapter))
  const plan = {
    cases: CASE_NAMES.filter((name) => flags.case?.includes(name) ?? true),
    limits: limitsOf(guarantees, protocol.probeIntervalMs, leavesBySignal),
    notGuaranteed: guarantees.notGuaranteed,
    attempts,
    jobs,
    run: { ...measured, ...foldersOf(flags.out), seed, warmupMs, signal: frontend.signal },
  }
  const { performCheck } = await import('../../check/check.ts')
  const written = await performCheck(plan, suiteCommand(raw), checkProgress(display, plan))
  if (junit !== undefined)
    await writeWhole(dirname(junit), basename(junit), junitXml(written.result))
  return written
}

function suiteCommand(tokens: Interfaces.ParserOutput['raw']): string {
  const shapes: Interfaces.FlagInput = checkFlags
  const words = tokens.flatMap((token) => {
    if (token.type === 'arg') return token.input
    if (NOT_REPEATED.includes(token.flag)) return []
    return shapes[token.flag]?.type === 'boolean' ? token.input : [`--${token.flag}`, token.input]
  })
  return ['swimbench', 'check', ...words].map(shellWord).join(' ')
}
