export { getOrInsert } from '../../analysis/records/get-or-insert.ts'
