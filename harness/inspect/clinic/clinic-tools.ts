/** The tools that clinic.js has. Each looks at an agent in its own way and makes a page of it. */

export type ClinicTool = 'doctor' | 'flame' | 'bubbleprof' | 'heapprofiler'

export const CLINIC_TOOLS: Readonly<
  Record<
    ClinicTool,
    {
      readonly summary: string
      /** clinic closes the agent's stdin, so a signal has to tell the agent to end. */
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
