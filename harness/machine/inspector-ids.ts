/**
 * The id of a Node.js inspector allows code to be run in its process. Node normally tells the id to every local user over
 * HTTP. With `HIDE_INSPECTOR_ID`, it only prints it, so it is taken from the member's output and masked there.
 */

export const HIDE_INSPECTOR_ID = '--inspect-publish-uid=stderr'
const INSPECTOR_URL = /ws:\/\/([\w.:[\]-]{1,64})\/([\da-f]{8}-[\da-f-]{27})/g

/** By the `host:port` of each inspector. */
const printedIds = new Map<string, string>()

export function noteInspectorIds(output: string): void {
  for (const [address, id] of inspectorIdsIn(output)) printedIds.set(address, id)
}

export function printedInspectorIds(): ReadonlyMap<string, string> {
  return printedIds
}

/** The latest id for each address. */
export function inspectorIdsIn(output: string): Map<string, string> {
  const urls = output.includes('ws://') ? [...output.matchAll(INSPECTOR_URL)] : []
  return new Map(urls.map(([, address = '', id = '']) => [address, id]))
}

export function maskInspectorIds(output: string): string {
  return output.replace(INSPECTOR_URL, 'ws://$1/***')
}
