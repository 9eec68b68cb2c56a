/** Observations that only logs provide. */
import type { ObservationBase } from './observation-base.ts'

export type LogObservation = ObservationBase &
  (
    | {
        /** The observer states its own identity. `subject` is its name, if the line has it. */
        readonly kind: 'self'
        readonly id?: string | undefined
        /** The advertised address. */
        readonly address?: string | undefined
        readonly bindAddress?: string | undefined
        readonly datacenter?: string | undefined
        /** The product's version, such as `1.21.0`. Mimir's weekly builds have none. */
        readonly version?: string | undefined
        /** Its port in Consul's WAN pool. */
        readonly wanPort?: string | undefined
        /** Its seeds: addresses or names, as configured. */
        readonly seeds?: readonly string[] | undefined
        /** The observer began a state sync with the seed. Old versions log periodic syncs in the same way. */
        readonly isSync?: boolean | undefined
        /** All of the observer's components have just started. */
        readonly isReady?: boolean | undefined
        /** The observer sends its probes over TLS connections instead of UDP. */
        readonly isTcpOnly?: boolean | undefined
      }
    /**
     * The observer's process started, or began to shut down. `mayContinue`: only one component is known to be stopping,
     * so the process may keep running.
     */
    | { readonly kind: 'started' | 'stopping'; readonly mayContinue?: boolean }
    /** The observer reports that it is unhealthy itself, such as by a raised Lifeguard health score. */
    | { readonly kind: 'degraded' }
    /**
     * One of the observer's queues is full, or its state is too large. `isIdle`: the queue fills too slowly for load to
     * be the cause.
     */
    | {
        readonly kind: 'overload'
        readonly isIdle?: boolean | undefined
        /** The queue holds broadcasts, which drain only when there are peers. */
        readonly isBacklog?: boolean
        /** No queue is full: the process has run out of open files, writable disk space or memory. */
        readonly resource?: 'files' | 'disk' | 'memory'
      }
    /** The observer's own host refused to send to `subject`. */
    | { readonly kind: 'send-failure' }
    /** The observer could not open its gossip port. `no-address`: its host lacks the bind address. */
    | {
        readonly kind: 'bind-failure'
        readonly reason: 'in-use' | 'no-address' | 'other'
        readonly port: string | undefined
      }
    /** `not-gossip`: the seed answered in another protocol. `rpc-port`: a peer's seed is the observer's RPC port. */
    | {
        readonly kind: 'bad-seed'
        readonly reason: 'no-port' | 'malformed' | 'not-gossip' | 'rpc-port'
        readonly seed: string
      }
    /** Traffic to `subject` failed in Consul's mesh gateway, or in a sidecar or load balancer. */
    | { readonly kind: 'proxy'; readonly reason: 'gateway' | 'sidecar' }
    /** A request failed in the hash ring. `subject` is the instance's host, if the line has it. */
    | {
        readonly kind: 'ring'
        /**
         * `unanswered`: the instance's gRPC port does not answer. `store`: the Consul that stores the ring does not
         * answer.
         */
        readonly reason: 'unhealthy' | 'empty' | 'few-replicas' | 'unanswered' | 'store'
        /** Set if a normal start or rollout also causes this error: how long the error is expected to last. */
        readonly graceS?: number
      }
    /**
     * Raft fails to reach the server on the host `subject`. `isUnlisted`: gossip does not list that server.
     * `isRefused`: its host refused the connection.
     */
    | { readonly kind: 'raft-peer'; readonly isUnlisted?: boolean; readonly isRefused?: boolean }
    /** A request failed because Raft has no leader, as during any start or election. */
    | { readonly kind: 'leaderless' }
    /** Gossip worked, but carried state from another product, installation or version (`format`). */
    | {
        readonly kind: 'foreign-state'
        /** `bootstrap`: two servers have each started a Raft cluster. */
        readonly reason: 'codec' | 'service' | 'instance' | 'key' | 'format' | 'bootstrap'
      }
    /** How many members the observer lists, itself included. `isUnintended`: it was meant to join others. */
    | { readonly kind: 'cluster-size'; readonly size: number; readonly isUnintended?: boolean }
  )
