/** Creates the hosts of test/hosts/virtual-hosts.sh before a file's tests, and removes them afterwards. */
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { findProgram } from '../../harness/machine/command.ts'
import { messageOf } from '../../harness/machine/errors.ts'

const SCRIPT = fileURLToPath(new URL('../hosts/virtual-hosts.sh', import.meta.url))
const PACKAGES = 'openssh-server slurm-wlm munge'

/** Returns the hosts, or the reason to skip. CI requires the packages, but skips if namespaces are not permitted. */
export function makeHosts(): VirtualHosts | string {
  if (process.getuid?.() !== 0) return 'only root can make hosts'
  const isThere = ['sshd', 'slurmctld', 'munged', 'ip'].every(findProgram)
  if (!isThere && process.env['CI'] === undefined) return `apt-get install ${PACKAGES}`
  try {
    return new VirtualHosts()
  } catch (error) {
    if (process.env['CI'] !== undefined && (!isThere || mayMakeHosts())) throw error
    return `hosts cannot be made on this machine: ${messageOf(error)}`
  }
}

/** Whether the kernel permits the namespaces and links of a host. They vanish with the command. */
function mayMakeHosts(): boolean {
  const links = 'ip link add bridge0 type bridge && ip link add type veth'
  const namespaces = ['--net', '--uts', '--time', '--monotonic', '1', '--fork']
  return spawnSync('unshare', [...namespaces, 'sh', '-c', links]).status === 0
}

class VirtualHosts implements Disposable {
  readonly names = ['h1', 'h2', 'h3', 'h4'] as const
  readonly #folder = mkdtempSync(join(tmpdir(), 'swimbench-hosts-'))

  constructor() {
    this.#do('up', this.#folder)
    const told = readFileSync(join(this.#folder, 'environment'), 'utf8')
    for (const [, name = '', value = ''] of told.matchAll(/(\w+)=(\S+)/g)) {
      process.env[name] = value.replace('$PATH', process.env['PATH'] ?? '')
    }
  }

  /** The exact offset of a host's clock from this machine's. */
  aheadNs(name: string): number {
    return Number(name.slice(1)) * 100_000e9
  }

  cut(name: string): void {
    this.#do('cut', name)
  }

  mend(name: string): void {
    this.#do('mend', name)
  }

  /** A launcher command that starts a program on `{host}` without ssh or Slurm. */
  get launcher(): string {
    return `${SCRIPT} on ${this.#folder} {host}`
  }

  /** The command lines of all swimbench processes on the hosts. */
  get processes(): string[] {
    const place = join(this.#folder, 'cache')
    return readdirSync('/proc')
      .filter((name) => /^\d+$/.test(name))
      .map((pid) => commandLineOf(pid))
      .filter((command) => command.startsWith(place))
  }

  [Symbol.dispose](): void {
    this.#do('down', this.#folder)
  }

  #do(...args: readonly string[]): void {
    execFileSync(SCRIPT, args, { stdio: 'pipe' })
  }
}

function commandLineOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ')
  } catch {
    return ''
  }
}
