/**
 * The user who typed `sudo`. The command line continues under that user's id, but with root's capabilities (`become-user.ts`). So
 * whatever it creates is the user's from the start, however the command ends, and its instruments can still do what root can.
 */
export type SudoUser = {
  readonly name: string
  readonly uid: number
  readonly gid: number
  /** The numbers of the capabilities that root had. */
  readonly capabilities: readonly number[]
  /** The path of setpriv, which a member's own PATH may not have. */
  readonly setpriv: string
  /** HOME, USER and LOGNAME as sudo had set them, for programs that run as root. */
  readonly rootVariables: Readonly<Record<string, string>>
}

/** Holds the `SudoUser` as JSON, in the processes that have the capabilities. */
export const SUDO_VARIABLE = 'SWIMBENCH_SUDO_USER'

/** Undefined without sudo, and in a program that uses the library, whose identity is not ours to change. */
export function sudoUser(): SudoUser | undefined {
  const text = process.env[SUDO_VARIABLE]
  if (!text) return undefined
  const user: SudoUser = JSON.parse(text)
  return user.uid === process.getuid?.() ? user : undefined
}

/** Whether this process has root's rights: it is root, or runs under sudo. */
export function isPrivileged(): boolean {
  return process.geteuid?.() === 0 || sudoUser() !== undefined
}

/** For a peer that checks the caller's user id, as a JVM does. `action` must be synchronous. */
export function withRootId<T>(action: () => T): T {
  const user = sudoUser()
  if (user === undefined) return action()
  process.seteuid?.(0)
  try {
    return action()
  } finally {
    process.seteuid?.(user.uid)
  }
}

/** The arguments of setpriv that pass the capabilities on to a program, or withhold them. */
export function capabilityArguments(sign: '+' | '-', { capabilities }: SudoUser): string[] {
  // Older versions refuse `all` on a kernel that has more capabilities than they know.
  const list = capabilities.map((number) => `${sign}cap_${number}`).join(',')
  // Without this bit, `access` would ignore the capabilities of a process that is not root, and `seteuid` would clear them.
  return [`--inh-caps=${list}`, `--ambient-caps=${list}`, `--securebits=${sign}no_setuid_fixup`]
}
