/** Moved. */
export { MEMBERLIST_SETTINGS } from './memberlist/settings.ts'
