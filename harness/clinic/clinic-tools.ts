/** The tools of clinic.js. Each analyzes a process in its own way and writes an HTML report. */

export type ClinicTool = 'doctor' | 'flame' | 'bubbleprof' | 'heapprofiler'

type Details = {
  readonly summary: string
  /** clinic closes the agent's stdin, so the agent must be stopped with a signal. */
  readonly closesStdin?: boolean
}

export const CLINIC_TOOLS: Readonly<Record<ClinicTool, Details>> = {
  doctor: { summary: 'a diagnosis from CPU usage, memory, event loop delay and handles' },
  flame: { summary: 'a flame graph of the main thread' },
  bubbleprof: { summary: 'delays between asynchronous operations' },
  heapprofiler: { summary: 'memory allocations by function', closesStdin: true },
}
