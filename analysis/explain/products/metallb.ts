/**
 * MetalLB's speakers, which gossip on the host network. The Helm chart sets these variables from speaker.memberlist.
 */
import { GENERIC, type Profile, profileLike } from './profile.ts'

export const metallb: Profile = profileLike(GENERIC, {
  product: 'metallb',
  hasTls: false,
  port: '7946',
  joinRetriesS: [],
  pitfalls: {
    alone: 'The speaker also needs the right to list pods',
    'bind-failure':
      'Speakers use the host network, where Docker Swarm or a second MetalLB takes the same default port',
  },
  settings: {
    advertise: 'METALLB_ML_BIND_ADDR',
    bind: 'METALLB_ML_BIND_PORT (Helm: speaker.memberlist.mlBindPort)',
    name: 'METALLB_NODE_NAME',
    key: 'the memberlist secret',
    seeds: 'METALLB_ML_LABELS, which selects the speaker pods',
    seedExample: 'labels that the speaker pods have; Helm and the manifests use different ones',
    cluster: 'METALLB_ML_LABELS and the memberlist secret',
    tolerance: 'start the speakers with --ml-wan-config',
    resolve:
      'the seeds are the addresses of the speaker pods, so delete or repair those without one',
    matchKey:
      'a speaker reads the memberlist secret only at its start, so restart all speakers together; until then, two of them may announce the same address. If the sender is not a speaker, move one of the two programs to another port',
    rotateKey:
      'restart all speakers together: until then, two of them may announce the same address',
    separate:
      'give each installation its own memberlist secret and METALLB_ML_BIND_PORT. Restart its speakers together: while they differ, two of them may announce the same address',
  },
})
