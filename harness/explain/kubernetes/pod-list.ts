/** The fields of a pod that a collection keeps. Parsing drops all others, such as its environment and arguments. */
import { z } from 'zod'

/** Names are validated strictly, because they are used in file paths and command arguments. */
const Name = z.string().regex(/^[a-z\d][a-z\d.-]{0,252}$/)
const Text = z.string().nullish()
const State = z
  .object({
    running: z.object({ startedAt: Text }).optional(),
    waiting: z.object({ reason: Text }).optional(),
    terminated: z.object({ reason: Text, exitCode: z.number(), finishedAt: Text }).optional(),
  })
  .optional()

const Statuses = z
  .array(z.object({ name: Name, restartCount: z.number(), state: State, lastState: State }))
  .default([])

const Pod = z.object({
  metadata: z.object({
    name: Name,
    namespace: Name,
    deletionTimestamp: Text,
    annotations: z
      .object({ 'kubectl.kubernetes.io/default-container': Text })
      .default(() => ({}))
      .transform((kept): Record<string, string | null | undefined> => kept),
  }),
  spec: z.object({
    nodeName: Text,
    containers: z.array(z.object({ name: Name })),
    initContainers: z.array(z.object({ name: Name, restartPolicy: Text })).default([]),
  }),
  status: z.object({
    phase: Text,
    reason: Text,
    podIP: Text,
    startTime: Text,
    containerStatuses: Statuses,
    initContainerStatuses: Statuses,
  }),
})

export const PodList = z.object({ items: z.array(Pod) })

export type Pod = z.infer<typeof Pod>
