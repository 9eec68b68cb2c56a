/** The question that a diagnosis answers: does the input show a healthy cluster? */
import type { Question } from '../judgement/decide.ts'
import { evidenceFor } from '../records/evidence.ts'
import type { Diagnosis } from './diagnose.ts'

export function diagnosisQuestion({ status, isSingle, contact }: Diagnosis): Question {
  const hasContact = isSingle || contact !== undefined
  return {
    evidence: status === 'healthy' ? [evidenceFor('contact between two members', hasContact)] : [],
    findings: [status === 'problems' && 'incident', status === 'inconclusive' && 'undiagnosed'],
    gates: ['problems', 'inconclusive'],
  }
}
