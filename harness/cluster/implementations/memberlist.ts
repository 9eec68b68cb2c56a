/** Moved. */
export { memberlist } from './memberlist/memberlist.ts'
export { configure } from './memberlist/settings.ts'
