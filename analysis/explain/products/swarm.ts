/** Docker Swarm's NetworkDB. Its port is fixed, and the managers distribute its keys and seeds. */
import { GENERIC, type Profile, profileLike } from './profile.ts'

const REJOIN =
  'have it leave the swarm and join again. Demote a manager first, and only if the others keep a quorum. Never do this on the only manager: leaving with --force erases the swarm'

export const swarm: Profile = profileLike(GENERIC, {
  product: 'docker',
  hasTls: false,
  port: '7946',
  joinRetriesS: [],
  pitfalls: {
    'wrong-address': `To change it, ${REJOIN}`,
  },
  settings: {
    advertise: '--advertise-addr',
    bind: '--listen-addr (the port is always 7946)',
    key: 'the keys that the managers distribute',
    seeds: "the managers' addresses in docker info",
    tolerance: undefined,
    freePort:
      'stop that process or move it to another port, then restart dockerd: Swarm cannot change its gossip port',
    chooseAddress: 'pass --advertise-addr to docker swarm init or docker swarm join',
    matchKey: `restart its dockerd, which then fetches the current keys from the managers; its containers restart too. If that does not help, ${REJOIN}`,
    rotateKey: 'let the managers do it',
    forget:
      'run docker node rm NODE. Demote a manager first, and keep a majority of managers, or the swarm loses its quorum',
    move: 'give its host a fixed address',
  },
})
