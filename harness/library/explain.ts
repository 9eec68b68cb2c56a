/** The library's `explain`. */

import type { ExplainResult } from '../../analysis/explain/report/explain-result.ts'
import { readGossipKeys } from '../explain/gossip-keys.ts'
import { podQuery } from '../explain/kubernetes/pod-query.ts'
import { type ExplainOptions, explainOptions } from '../explain/options.ts'
import {
  invalidOption,
  readOptions,
  refuseUnknown,
  requireObject,
  withDefaults,
} from '../machine/option.ts'
import { foldersOf } from '../store/out-folders.ts'
import { argumentsIn, hostCall } from './host-call.ts'

/** Diagnoses why members were suspected or declared dead. Resolves to what `explain --json` prints. */
export async function explain(options: ExplainOptions = {}): Promise<ExplainResult> {
  requireObject('options', options)
  const { inputs, signal, onProgress, ...input } = options
  for (const [name, value = ''] of Object.entries(input)) {
    if (!(name in explainOptions))
      refuseUnknown(name, ['inputs', ...Object.keys(explainOptions), 'signal', 'onProgress'])
    if (name !== 'since' && typeof value !== 'string') invalidOption(name, 'a string', value)
  }
  // A glob that matched nothing must not fall back to the latest run.
  if (inputs?.length === 0) invalidOption('inputs', 'at least one path', inputs)
  const { keyFile, out, since, ...query } = withDefaults(
    explainOptions,
    readOptions(explainOptions, input),
  )
  const pods = podQuery({ ...query, sinceMs: since })
  return await hostCall({ signal, onProgress }, async (stop, report) => {
    const { explainInputs } = await import('../explain/explain-inputs.ts')
    return await explainInputs(argumentsIn({ inputs }), {
      keys: await readGossipKeys(keyFile),
      resultsDir: foldersOf(out).resultsDir,
      signal: stop,
      onProgress: report,
      pods,
      onCollect: ({ bytes }) => report({ source: 'kubectl', bytes }),
    })
  })
}
