/** Valkey Cluster, and Redis Cluster by path. Primaries ping each other over TCP, and a majority declares a failure. */
import { join } from 'node:path'
import { hostOf, portOf } from '../../../analysis/readers/packets/address.ts'
import type { Member, Peer, RunningMember } from '../adapter.ts'
import { builtIn } from '../from-adapter.ts'
import { installedServer } from './installed-server.ts'

/** For the 100 ms cluster timer, the once-a-second gossip and our polling. */
const SLACK_MS = 1500

export const valkey = builtIn({
  ...installedServer({
    name: 'valkey',
    executables: ['valkey-server'],
    version: /server v=(\S+)/i,
    install: 'conda install -c conda-forge valkey-server',
  }),
  facts: {
    causes: {
      defaultDetection: 'has a node timeout of 15 s',
      loss: 'TCP only, so loss becomes delay',
      bytes: 'every message has a 2 KiB slot bitmap',
      resources: 'whole servers',
    },
  },
  command: (member) => [
    ...member.program,
    ...['--bind', member.host, '--port', String(member.port), '--protected-mode', 'no'],
    ...['--dir', member.dataDir, '--unixsocket', socketOf(member), '--save', ''],
    ...['--cluster-enabled', 'yes', '--cluster-require-full-coverage', 'no'],
    ...['--cluster-node-timeout', String(Math.round(member.protocol.suspicionMs))],
    // A new title would overwrite the environment, by which leftover processes are found.
    ...['--set-proc-title', 'no'],
  ],
  poll: { trigger: /ready to accept|fail/i, members: listNodes },
  async join(member) {
    // After a restart, nodes.conf has the slot and the peers.
    const nodes = await sendCommand(member, 'CLUSTER NODES')
    if (!/myself.* connected \d/.test(nodes))
      await sendCommand(member, `CLUSTER ADDSLOTS ${member.index}`)
    if (parseNodes(nodes, member.address).length > 1) return
    for (const seed of member.seeds)
      await sendCommand(member, `CLUSTER MEET ${hostOf(seed)} ${portOf(seed)}`)
  },
  leave: 'none',
  settings: ['suspicionMs'],
  defaults: { suspicionMs: 15_000, suspicionGrows: false, suspicionStretch: 1 },
  notes: [
    'Every member is a primary with one hash slot, so that it votes on failures. There are no replicas.',
    'A new member sends CLUSTER MEET to its seeds once. Nothing sends CLUSTER FORGET.',
    '--suspicion sets cluster-node-timeout. PFAIL counts as suspect, and FAIL as dead.',
  ],
  // A ping is due at most half a timeout after the last pong, and the votes take up to another half to meet.
  predictDetection: ({ suspicionMs }) => ({
    minMs: suspicionMs,
    maxMs: 2 * suspicionMs + SLACK_MS,
  }),
  guarantees: ({ suspicionMs }) => ({
    detectionMs: 2 * suspicionMs + 2 * SLACK_MS,
    // A primary with slots stays failed for two timeouts, and is cleared by the next pong.
    repairMs: 4 * suspicionMs + 2 * SLACK_MS,
    toleratedOutageMs: suspicionMs / 3,
    syncIntervalMs: suspicionMs,
    notGuaranteed: {
      'graceful-leave':
        'Valkey has no leave message: an operator removes a node with CLUSTER FORGET.',
      'udp-blocked': 'The case does not apply: Valkey uses no UDP.',
      'interface-down':
        'A failure needs the votes of a majority, so an isolated node only suspects its peers.',
      churn:
        'Departed primaries are contacted, and count towards the majority, until CLUSTER FORGET.',
    },
  }),
})

/** Reads the output of CLUSTER NODES. The member itself comes first; it may not know its own address yet. */
export function parseNodes(text: string, ownAddress: string): Peer[] {
  const peers: Peer[] = []
  for (const [, id, address, list = ''] of text.matchAll(/^([0-9a-f]{40}) ([^@ ]*)\S* (\S+)/gm)) {
    const flags = list.split(',')
    // A node in handshake has a temporary id and is not a member yet.
    if (flags.includes('handshake')) continue
    const state = flags.includes('fail') ? 'dead' : flags.includes('fail?') ? 'suspect' : 'alive'
    if (flags.includes('myself')) peers.unshift({ id, state, address: ownAddress })
    else peers.push({ id, state, address: flags.includes('noaddr') ? undefined : address })
  }
  return peers
}

async function listNodes(member: RunningMember): Promise<Peer[]> {
  return parseNodes(await sendCommand(member, 'CLUSTER NODES'), member.address)
}

async function sendCommand(member: RunningMember, command: string): Promise<string> {
  const answer = await member.request(socketOf(member), `${command}\r\nQUIT\r\n`)
  if (!answer.startsWith('-') && answer.endsWith('+OK\r\n')) return answer
  throw new Error(`${command} failed: ${answer.split('\r\n')[0]}`)
}

function socketOf({ dataDir }: Member): string {
  return join(dataDir, 'valkey.sock')
}
