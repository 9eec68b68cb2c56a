/** The explanation API of `swimbench/analysis` as released in adf5e96. */
export { type Explanation, explain, type Story } from '../figures/explaining/explain.ts'
export { type Finding, findingsOf } from '../figures/explaining/finding.ts'
export { explanationDocument } from '../reports/explanation-document.ts'
