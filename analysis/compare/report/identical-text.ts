/** The words for two commits that build the same program, with the changes that were therefore not measured. */
import { shortList } from '../../metrics/commit-settings.ts'
import type { Comparison } from '../../records/comparison.ts'
import { CODE_FILE } from '../../records/executed.ts'
import type { Statement } from './statement.ts'

export function identicalStatement({ disregarded = [], warnings }: Comparison): Statement {
  const same = 'both commits build the same program'
  const hasCode = disregarded.some((path) => CODE_FILE.test(path))
  const details = [
    ...(disregarded.length > 0
      ? [`the changes to ${shortList(disregarded)} do not affect the measured program`]
      : []),
    ...(hasCode ? ['code that the member does not link or load was not measured'] : []),
  ]
  const ignored = warnings.find(({ code }) => code === 'ignored-input')
  if (ignored === undefined) return { result: same, details }
  const nextStep = 'stage ignored files with git add --force'
  return { result: `${same}, but ${ignored.message}`, nextStep, details }
}
