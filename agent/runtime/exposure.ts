/**
 * Without a key, anyone who can reach an agent can join its cluster, have members declared dead, and add others. Such
 * an agent therefore listens only on loopback, unless the user explicitly allows otherwise.
 */

/** Whether other machines can reach a socket bound to `host`, which is numeric. */
export function isExposed(host: string): boolean {
  return !host.startsWith('127.') && host !== '::1'
}
