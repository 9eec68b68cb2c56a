#!/usr/bin/env node
/** The executable. It has no static imports, so that an unsupported Node gets a clear message. */
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number)

if (major > 22 || (major === 22 && minor >= 15) || (major === 20 && minor >= 19)) {
  import('./command-line/start.ts').then((commandLine) => commandLine.start())
} else {
  process.stderr.write(
    `swimbench needs Node 20.19+, 22.15+ or 24+, but ${process.execPath} is ${process.version}. Install a current version from https://nodejs.org/en/download\n`,
  )
  process.exitCode = 1
}
