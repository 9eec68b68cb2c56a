/** How often an agent of ours probes that somebody else has started, from what its command line says. */

/** Cycles a second of all agents in the process; undefined where it is another program. */
export function probesPerSecond(commandLine: readonly string[]): number | undefined {
  if (!isAgentCommand(commandLine)) return undefined
  const agents = commandLine.filter((word) => word === '--bind').length
  const [, intervalMs] =
    /"probeIntervalMs":(\d+)/.exec(commandLine[commandLine.indexOf('--config') + 1] ?? '') ?? []
  return Number(intervalMs) > 0 && agents > 0 ? (agents * 1000) / Number(intervalMs) : undefined
}

export function isAgentCommand(commandLine: readonly string[]): boolean {
  return commandLine.some((word) => /\bagent\/main\.[jt]s$/.test(word))
}
