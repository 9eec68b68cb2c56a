/** HashiCorp's Serf agent. */
import { BLOCK_FIRST, GENERIC, type Profile, profileLike } from './profile.ts'

export const serf: Profile = profileLike(GENERIC, {
  product: 'serf',
  hasTls: false,
  port: '7946',
  otherPorts: ['7373'],
  settings: {
    advertise: '-advertise',
    bind: '-bind',
    name: '-node',
    key: '-encrypt or -keyring-file',
    seeds: '-retry-join',
    tolerance: 'use -profile=wan',
    rotateKey: 'run serf keys -install, then -use, then -remove',
    separate: `${BLOCK_FIRST}. Only then give each cluster its own key (serf keys -install, -use, -remove)`,
    forget: 'run serf force-leave NAME',
    move: 'run serf leave before its address changes',
  },
})
