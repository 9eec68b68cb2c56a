/** The result of one check of `swimbench doctor`, and the interface through which checks inspect the machine. */

export type DoctorCheck = {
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
  /** Whether the kernel lets this process open it. Undefined if that cannot be tried. */
  mayOpen(what: 'packetSocket' | 'userEvents' | 'kernelEvents'): Promise<boolean | undefined>
  /** The version of an npm package; undefined when it is not installed. */
  packageVersion(name: string): string | undefined
}

export type Examiner = (machine: Machine) => DoctorCheck | Promise<DoctorCheck>

/** The result of an optional check, as most are. */
export function doctorCheck(
  name: string,
  status: DoctorCheck['status'],
  detail: string,
  advice: string | null = null,
): DoctorCheck {
  return { name, status, required: false, detail, advice }
}

/** A check that passes if `isGood`, and otherwise is a warning with this advice. */
export function warnUnless(
  isGood: boolean,
  name: string,
  detail: string,
  advice: string,
): DoctorCheck {
  return isGood ? doctorCheck(name, 'ok', detail) : doctorCheck(name, 'warn', detail, advice)
}

/** A check without which no run is possible. */
export function requiredCheck(
  name: string,
  hasPassed: boolean,
  detail: string,
  advice: string,
): DoctorCheck {
  return hasPassed
    ? { ...doctorCheck(name, 'ok', detail), required: true }
    : { ...doctorCheck(name, 'missing', `check failed: ${detail}`, advice), required: true }
}
