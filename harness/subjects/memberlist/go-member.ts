/** The parts of an adapter that the members built with contract.go share. */
import type { Adapter, Features, Member } from '../adapter.ts'
import { swimDetection } from '../swim-detection.ts'
import {
  CHANGEABLE_SETTINGS,
  configOverrides,
  configure,
  FIXED_SETTINGS,
  ownFields,
} from './settings.ts'

/** A cause in field comparisons that applies to every program built on memberlist. */
export const RETRANSMIT_STEP = 'the retransmit limit doubles at 10 members'

export const JOIN_NOTE =
  'The first join is retried every second until a seed answers. The adapter never joins again.'

const pprofSocket = ({ dataDir }: Member): string => `${dataDir}/pprof.sock`

/** See ../member-code/pprof-socket.go. */
export const GO_PROFILES: Pick<Adapter, 'environment' | 'pprof'> = {
  environment: (member) => (member.isProfiled ? { SWIMBENCH_PPROF: pprofSocket(member) } : {}),
  pprof: pprofSocket,
}

export const GO_MEMBER: Omit<Adapter, 'name'> = {
  ...GO_PROFILES,
  presets: ['lan', 'wan', 'local'],
  settings: CHANGEABLE_SETTINGS,
  fixedSettings: FIXED_SETTINGS,
  overridable: ['key', 'name', 'advertise'],
  decoder: 'memberlist',
  reportsSettings: true,
  configure,
  predictDetection: swimDetection,
  command: ({
    program,
    version = '',
    address,
    advertise,
    name,
    key,
    seeds,
    preset,
    protocol,
    changed,
    own = {},
    features,
  }) => [
    ...program,
    ...['--version', version, '--preset', preset],
    ...['--bind', address, '--advertise', advertise, '--name', name],
    ...keyFlag(key, features),
    ...[
      '--config',
      JSON.stringify({ ...configOverrides(preset, protocol, changed), ...ownFields(own) }),
    ],
    ...['--leave', `${protocol.leaveMs}ms`],
    ...seeds,
  ],
}

/** contract.go makes the same key from the feature. On the command line, scripted peers can find it. */
function keyFlag(key: string | undefined, { keyBytes }: Features = {}): string[] {
  const chosen = key ?? (keyBytes && Buffer.alloc(Number(keyBytes), 'k').toString('base64'))
  return chosen ? ['--key', chosen] : []
}
