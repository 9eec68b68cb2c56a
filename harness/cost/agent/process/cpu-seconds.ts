/** The CPU time of this thread so far. On Node 20 it is that of the process, which includes a profiler's thread. */
export function cpuSeconds(): number {
  const { user, system } = process.threadCpuUsage?.() ?? process.cpuUsage()
  return (user + system) / 1e6
}
