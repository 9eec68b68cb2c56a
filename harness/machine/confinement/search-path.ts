/** Changes the PATH of a confined program where a program on it would leave the confinement, or fail in it. */
import { delimiter, join } from 'node:path'
import { findProgram } from '../command.ts'
import { writeInLayer } from '../files/layer.ts'
import { namesIn, readText } from '../process-info.ts'
import { NO_SERVER } from './denied-write.ts'

/** These hand their paths to a server, which would write to the author's files for them. */
const CLIENTS = 'docker docker-compose podman bazel bazelisk buck buck2 mvnd'.split(' ')
const SNAPS = '/snap'

/** Makes stand-ins for the clients in `folder`. Returns the function that changes a PATH. */
export async function confinedSearchPath(folder: string): Promise<(path: string) => string> {
  const clients = CLIENTS.filter((name) => findProgram(name) !== undefined)
  for (const name of clients)
    await writeInLayer(join(folder, name), `#!/bin/sh\necho ${name}: ${NO_SERVER} >&2; exit 1\n`)
  const snaps = classicSnaps()
  const withSnaps = (entry: string): string[] =>
    entry === `${SNAPS}/bin` ? [...snaps, entry] : [entry]
  return (path) =>
    [...(clients.length > 0 ? [folder] : []), ...path.split(delimiter).flatMap(withSnaps)].join(
      delimiter,
    )
}

/** Their programs also run without the setuid launcher in /snap/bin. */
function classicSnaps(): string[] {
  return namesIn(SNAPS)
    .map((name) => join(SNAPS, name, 'current'))
    .filter((snap) => /^confinement: classic$/m.test(readText(join(snap, 'meta/snap.yaml'))))
    .map((snap) => join(snap, 'bin'))
}
