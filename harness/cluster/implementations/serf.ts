/** Moved. */
export { serf } from './serf/serf.ts'
