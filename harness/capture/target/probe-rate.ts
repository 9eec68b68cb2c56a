/** Reads the probe rate of a swimbench agent that was started elsewhere from its command line. */

/** Probe cycles per second of all agents in the process. Undefined for any other program. */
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
