/** The programs under test and their command lines. Gossip timing is left at each program's defaults. */

export type MemberSettings = {
  readonly name: string
  readonly address: string
  readonly advertise: string
  readonly seeds: readonly string[]
  /** Base64, or null for no encryption. */
  readonly key: string | null
  /** Consul's datacenter or Alertmanager's cluster label. */
  readonly cluster: string
  readonly logLevel: 'info' | 'debug'
  readonly isServer: boolean
}

export type Feature = 'key' | 'name' | 'cluster' | 'events'

type Product = {
  readonly port: number
  readonly features: readonly Feature[]
  /** Written to the member's working directory. */
  readonly files?: Readonly<Record<string, string>>
  args(member: MemberSettings): string[]
}

const serf: Product = {
  port: 7946,
  features: ['key', 'name', 'events'],
  args: (member) => ['agent', ...hashicorpArgs(member)],
}

const consul: Product = {
  port: 8301,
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
    ...seeds.map((seed) => `--cluster.peer=${seed}:9094`),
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

/** By the name of the executable. */
export const PRODUCTS = {
  serf,
  consul,
  'prometheus-alertmanager': debianAlertmanager,
  alertmanager,
}
export type ProductName = keyof typeof PRODUCTS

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
