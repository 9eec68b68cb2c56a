/** The programs under test and their command lines. Gossip timing is left at each program's defaults. */
import { openSubject } from '../../../harness/subjects/subject.ts'

export type MemberSettings = {
  readonly name: string
  readonly address: string
  readonly advertise: string
  /** Without a port, the gossip port is meant. */
  readonly seeds: readonly string[]
  /** Base64, or null for no encryption. */
  readonly key: string | null
  /** Consul's datacenter or the cluster label. */
  readonly cluster: string
  readonly logLevel: 'info' | 'debug'
  readonly isServer: boolean
  /** Added to the command line, in place of flags of the same name. */
  readonly flags?: Readonly<Record<string, string>>
}

export type Feature = 'key' | 'name' | 'cluster' | 'events'

type Product = {
  readonly port: number
  /** For HTTP or RPC, on the loopback interface. */
  readonly apiPort: number
  readonly features: readonly Feature[]
  /** Written to the member's working directory. */
  readonly files?: Readonly<Record<string, string>>
  /** For a program that is not on the PATH. */
  build?(): Promise<readonly string[]>
  args(member: MemberSettings): string[]
}

const serf: Product = {
  port: 7946,
  apiPort: 7373,
  features: ['key', 'name', 'events'],
  args: (member) => ['agent', ...hashicorpArgs(member)],
}

const consul: Product = {
  port: 8301,
  apiPort: 8500,
  features: ['key', 'name', 'cluster'],
  args: (member) => [
    'agent',
    ...hashicorpArgs(member),
    `-datacenter=${member.cluster}`,
    '-data-dir=data',
    '-http-port=-1',
    '-dns-port=-1',
    '-hcl=disable_update_check=true',
    '-hcl=skip_leave_on_interrupt=false',
    ...(member.isServer ? ['-server', '-bootstrap'] : []),
  ],
}

const debianAlertmanager: Product = {
  port: 9094,
  apiPort: 9093,
  features: [],
  files: { 'config.yml': 'route: { receiver: none }\nreceivers: [{ name: none }]\n' },
  args: ({ address, advertise, seeds }) => [
    '--config.file=config.yml',
    '--storage.path=data',
    '--web.listen-address=127.0.0.1:9093',
    // Alertmanager logs membership at no other level.
    '--log.level=debug',
    `--cluster.listen-address=${address}:9094`,
    `--cluster.advertise-address=${advertise}:9094`,
    ...seeds.map((seed) => `--cluster.peer=${withPort(seed, 9094)}`),
  ],
}

const alertmanager: Product = {
  ...debianAlertmanager,
  features: ['name', 'cluster'],
  args: (member) => [
    ...debianAlertmanager.args(member),
    `--cluster.peer-name=${member.name}`,
    `--cluster.label=${member.cluster}`,
  ],
}

let dskitProgram: Promise<readonly string[]> | undefined

const dskit: Product = {
  port: 7946,
  apiPort: 3100,
  features: ['cluster'],
  build: () =>
    (dskitProgram ??= openSubject('dskit').then(({ program }) => program.files.slice(0, 1))),
  args: ({ name, advertise, seeds, cluster, logLevel }) => [
    `-log.level=${logLevel}`,
    '-http=127.0.0.1:3100',
    // As in a small Loki: one copy, and a query now and then.
    '-ring.replication-factor=1',
    '-ring.request-interval=5s',
    `-memberlist.nodename=${name}`,
    `-memberlist.advertise-addr=${advertise}`,
    `-memberlist.cluster-label=${cluster}`,
    ...seeds.map((seed) => `-memberlist.join=${withPort(seed, 7946)}`),
  ],
}

/** By the name of the executable. */
export const PRODUCTS = {
  serf,
  consul,
  'prometheus-alertmanager': debianAlertmanager,
  alertmanager,
  dskit,
}
export type ProductName = keyof typeof PRODUCTS

function withPort(seed: string, port: number): string {
  return seed.includes(':') ? seed : `${seed}:${port}`
}

function hashicorpArgs(member: MemberSettings): string[] {
  return [
    `-node=${member.name}`,
    `-bind=${member.address}`,
    `-advertise=${member.advertise}`,
    `-log-level=${member.logLevel}`,
    '-retry-interval=5s',
    ...member.seeds.map((seed) => `-retry-join=${seed}`),
    ...(member.key === null ? [] : [`-encrypt=${member.key}`]),
  ]
}
