/** The result of one check of `swimbench doctor`, and the interface through which checks inspect the machine. */

export type DoctorFinding = {
  readonly name: string
  /** `missing`: not available. `warn`: available, but with a limitation. */
  readonly status: 'ok' | 'warn' | 'missing'
  /** Whether runs are impossible if this check fails. */
  readonly required: boolean
  readonly detail: string
  /** The remedy: a command or a sentence. Null if the check passed or there is no remedy. */
  readonly advice: string | null
}

export type Output = { readonly code: number; readonly text: string }

/** The machine as checks see it. Tests substitute a fake. */
export interface Machine {
  readonly platform: NodeJS.Platform
  readonly nodeVersion: string
  readonly cores: number
  readonly memoryBytes: number
  readonly memoryAvailableBytes: number
  readonly loadAverage1m: number
  readonly isRoot: boolean
  /** A small file's text without the trailing newline; undefined if it cannot be read. */
  read(path: string): string | undefined
  /** Runs a program to its end; undefined when it is not installed. */
  run(program: string, args: readonly string[], cwd?: string): Promise<Output | undefined>
  /** The version of an npm package; undefined when it is not installed. */
  packageVersion(name: string): string | undefined
}

export type Check = (machine: Machine) => DoctorFinding | Promise<DoctorFinding>

/** Creates a finding about something optional, as most are. */
export function finding(
  name: string,
  status: DoctorFinding['status'],
  detail: string,
  advice: string | null = null,
): DoctorFinding {
  return { name, status, required: false, detail, advice }
}

/** A finding that passes if `isGood`, and otherwise is a warning with this advice. */
export function warnUnless(
  isGood: boolean,
  name: string,
  detail: string,
  advice: string,
): DoctorFinding {
  return isGood ? finding(name, 'ok', detail) : finding(name, 'warn', detail, advice)
}

/** A check without which no run is possible. */
export function requiredCheck(
  name: string,
  hasPassed: boolean,
  detail: string,
  advice: string,
): DoctorFinding {
  return hasPassed
    ? { ...finding(name, 'ok', detail), required: true }
    : { ...finding(name, 'missing', `check failed: ${detail}`, advice), required: true }
}
