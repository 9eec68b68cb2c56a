/** The tools of clinic.js. Each analyzes a process in its own way and writes an HTML report. */

export type ClinicTool = 'doctor' | 'flame' | 'bubbleprof' | 'heapprofiler'

export const CLINIC_TOOLS: Readonly<
  Record<
    ClinicTool,
    {
      readonly summary: string
      /** clinic closes the agent's stdin, so the agent must be stopped with a signal. */
      readonly closesStdin: boolean
    }
  >
> = {
  doctor: {
    summary: 'a diagnosis from CPU usage, memory, event loop delay and handles',
    closesStdin: false,
  },
  flame: { summary: 'a flame graph of the main thread', closesStdin: false },
  bubbleprof: {
    summary: 'delays between asynchronous operations',
    closesStdin: false,
  },
  heapprofiler: { summary: 'memory allocations by function', closesStdin: true },
}
