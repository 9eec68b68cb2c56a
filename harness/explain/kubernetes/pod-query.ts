/** Validates the Kubernetes options of `explain`, for the command and the library. */
import { refuse } from '../../machine/option.ts'
import type { PodQuery } from './collect-pods.ts'

/** Undefined if no pods are asked for. */
export function podQuery(query: PodQuery): PodQuery | undefined {
  const { namespace, selector, context, sinceMs, save } = query
  for (const [name, value] of Object.entries({ namespace, selector, context, save })) {
    // Rejects empty values, so that an unset shell variable cannot select every pod or another cluster.
    if (value?.trim() === '') refuse(`--${name} is empty`, 'Give it a value, or leave it out.')
  }
  if (sinceMs !== undefined && sinceMs < 1000)
    refuse('--since is shorter than 1s', 'Give a period such as 30m or 6h.')
  if (namespace !== undefined || selector !== undefined) return query
  const [unusedOption] = Object.entries({ context, since: sinceMs, save }).filter(
    ([, value]) => value !== undefined,
  )
  if (unusedOption === undefined) return undefined
  refuse(
    `--${unusedOption[0]} applies only to logs from Kubernetes`,
    'Add --namespace or --selector.',
  )
}
