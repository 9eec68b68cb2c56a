/** The package manager of this operating system, and its names for Debian's packages. */
import type { Machine } from './doctor-check.ts'

type PackageManager = {
  /** Matches ID or ID_LIKE in /etc/os-release. */
  readonly systems: RegExp
  readonly install: string
  /** Package names that differ from Debian's. */
  readonly names: Readonly<Record<string, string>>
}

const USUAL_NAMES = { 'linux-perf': 'perf', 'golang-go': 'go' }
const APT: PackageManager = { systems: /debian/, install: 'apt-get install', names: {} }
const MANAGERS: readonly PackageManager[] = [
  { ...APT, systems: /ubuntu/, names: { 'linux-perf': 'linux-tools-generic' } },
  APT,
  {
    systems: /fedora|rhel/,
    install: 'dnf install',
    names: { ...USUAL_NAMES, 'golang-go': 'golang' },
  },
  { systems: /alpine/, install: 'apk add', names: USUAL_NAMES },
  { systems: /\barch\b/, install: 'pacman -S', names: USUAL_NAMES },
  { systems: /suse/, install: 'zypper install', names: USUAL_NAMES },
]

/** Undefined outside Linux and on unknown distributions. */
export function packageManager({ platform, read }: Machine): PackageManager | undefined {
  if (platform !== 'linux') return undefined
  const ids = read('/etc/os-release')
    ?.match(/^ID(?:_LIKE)?=.*/gm)
    ?.join()
  return ids === undefined ? APT : MANAGERS.find(({ systems }) => systems.test(ids))
}

export function packageNames(debianPackages: string, manager: PackageManager | undefined): string {
  const names: PackageManager['names'] = manager?.names ?? USUAL_NAMES
  return debianPackages.replace(/\S+/g, (name) => names[name] ?? name)
}
