/** The question that a diagnosis answers: does the input show a healthy cluster? */
import type { Question } from '../judgement/decide.ts'
import { evidenceFor } from '../records/evidence.ts'
import { EXIT_CODES } from '../records/exit-codes.ts'
import type { Diagnosis } from './diagnose.ts'

export function diagnosisQuestion({ status, isSingle, contact }: Diagnosis): Question {
  const hasContact = isSingle || contact !== undefined
  const { passed, failed, inconclusive } = EXIT_CODES
  const ofProblems = status === 'problems' ? failed : passed
  return {
    evidence: status === 'healthy' ? [evidenceFor('contact between two members', hasContact)] : [],
    exitCodes: () => ({
      problems: ofProblems,
      inconclusive: status === 'inconclusive' ? inconclusive : ofProblems,
    }),
  }
}
