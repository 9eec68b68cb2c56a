/** The Rust toolchain. */
import { homedir } from 'node:os'
import { join } from 'node:path'
import { findProgram } from '../../machine/command.ts'
import { versionIn } from '../../machine/tools/requirements.ts'
import { readOverrides } from './cargo-overrides.ts'
import { condaInstall } from './install-advice.ts'
import type { Toolchain } from './toolchain.ts'

export const cargo: Toolchain = {
  name: 'Rust',
  runsSource: true,
  async findVersion(machine) {
    // Builds run outside the user's folder, so a rust-toolchain.toml there does not apply.
    const [rustc, manager] = await Promise.all([
      machine.run('rustc', ['--version'], '/'),
      machine.run('cargo', ['--version'], '/'),
    ])
    return rustc?.code === 0 && manager?.code === 0 ? versionIn(rustc.text) : undefined
  },
  install(_machine, minimum) {
    if (findProgram('rustup'))
      return 'rustup update stable && rustup default stable # builds also need a C compiler'
    return (
      condaInstall('rust', `'rust>=${minimum}' gcc`) ??
      'curl -fsSL https://sh.rustup.rs | sh # builds also need a C compiler'
    )
  },
  registryAdvice:
    'Check the network, CARGO_NET_OFFLINE, and the proxy and source settings in ~/.cargo/config.toml.',
  checks: { name: "Rust's debug assertions and overflow checks" },
  replacements: (checkout) => readOverrides(checkout).folders,
  sharedFiles: ['contract.rs'],
  buildVariables:
    /^(CARGO_PROFILE_(RELEASE|CHECKED)_\w+|(CARGO_\w+_)?RUSTFLAGS|CARGO_BUILD_TARGET|RUSTUP_TOOLCHAIN)$/,
  settingsFiles() {
    const home = process.env['CARGO_HOME'] || join(homedir(), '.cargo')
    return [join(home, 'config'), join(home, 'config.toml')]
  },
  failures: [
    ['old-toolchain', /requires rustc (\d+(?:\.\d+)+)/],
    [
      'old-toolchain',
      /feature `edition\d+` is required|older than the `\d+` edition|lock file version/,
    ],
    ['missing-toolchain', /linker `.+` not found|failed to find tool/i],
    ['incompatible-api', /^\w+\.rs:\d+:\d+: error|unrecognized feature/m],
    [
      'unreachable-registry',
      /failed to download|download of .+ failed|failed to fetch|offline mode|--offline/,
    ],
    [
      'unknown-version',
      /failed to select a version|no matching package|could not be found in registry/,
    ],
  ],
}
