import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Layer } from '../../../analysis/records/layer-names.ts'
import { KERNEL_FILE, LAYERS, layerOf } from '../../../analysis/stacks/layers.ts'

const EXAMPLES: readonly (readonly [Layer, string, string])[] = [
  ['protocol', 'handle', 'agent/protocol/swim.ts'],
  ['wire', 'decodeMessage', 'agent/wire/codec.js'],
  ['transport', 'wait', 'agent/transport/linux/epoll.ts'],
  ['transport', 'load', 'node_modules/koffi/index.js'],
  ['transport', '[unknown]', 'koffi.node'],
  ['telemetry', 'record', 'agent/telemetry/telemetry.ts'],
  ['telemetry', 'export', 'node_modules/@opentelemetry/sdk-trace/build/x.js'],
  ['runtime', '#feed', 'agent/runtime/agent-host.ts'],
  ['runtime', 'main', 'agent/main.ts'],
  ['script', 'encode', 'node_modules/hdr-histogram-js/dist/x.js'],
  ['script', 'wasm-function[7]', 'wasm://wasm/00ad0bc6'],
  ['node', 'processImmediate', 'node:internal/timers'],
  ['node', 'uv__io_poll', 'node'],
  ['node', 'node::MakeCallback', 'libnode.so.127'],
  ['v8', 'v8::internal::Heap::Scavenge', 'node'],
  ['v8', 'Builtins_LoadIC', 'node'],
  ['v8', '(garbage collector)', ''],
  ['kernel', 'do_epoll_wait', KERNEL_FILE],
  ['kernel', 'v8::internal', KERNEL_FILE],
  ['native', '(program)', ''],
  ['native', '[unknown]', 'member'],
  ['native', 'io/scalecube/cluster/ClusterImpl.start', ''],
  ['stdlib', 'java/lang/Thread.run', ''],
  ['own', 'main.probe', ''],
  ['own', 'handle_packet', 'member'],
  ['library', 'SSL_read', 'libssl.so.3'],
  ['stdlib', 'epoll_pwait2', 'libc.so.6'],
  ['stdlib', 'memcpy', 'member'],
  ['stdlib', 'runtime.mcall', 'memberlist'],
  ['stdlib', 'net/http.(*conn).serve', 'member'],
  ['own', 'main.(*Digest[go.shape.uint32]).sum', 'member'],
  ['own', 'myswim/internal/wire.Encode', 'member'],
  ['own', 'github.com/hashicorp/memberlist.(*Memberlist).probe', 'memberlist'],
  ['native', 'github.com/hashicorp/memberlist.(*Memberlist).probe', 'consul'],
  ['native', 'gopkg.in/yaml%2ev3.Unmarshal', 'member'],
  ['own', '<&mut R as foca::runtime::Runtime<T>>::send_to', 'foca'],
  ['own', '<alloc::vec::Vec<u8> as foca::Codec>::encode', 'foca-member'],
  ['own', 'node::main', 'node_main'],
  ['native', 'tokio::runtime::park::Inner::park', 'foca'],
  ['stdlib', '<alloc::string::String as core::fmt::Write>::write_str', 'foca'],
  ['stdlib', 'core::ptr::drop_in_place<foca::Timer>', 'foca'],
  ['own', 'Member::probe', 'gossip'],
  ['native', 'io.scalecube.cluster.ClusterImpl.start', '[jvm]'],
  ['library', 'io.netty.channel.nio.NioEventLoop.run', '[jvm]'],
  ['stdlib', 'java.lang.Thread.run', '[jvm]'],
  ['stdlib', 'Monitor::wait', 'libjvm.so'],
  ['stdlib', 'BaseEventLoop.run_forever', '/usr/lib/python3.12/asyncio/base_events.py'],
  ['own', 'probe', '/srv/member.py'],
  ['own', 'Member.probe', '[jvm]'],
  ['library', 'aesni_gcm_encrypt', 'libcrypto.so.1.1.1w'],
  ['library', 'poll', '/srv/.cargo/registry/src/index/mio-1.0.2/src/poll.rs'],
  ['library', 'Array#each', '/var/lib/gems/3.1.0/gems/rack/lib/rack.rb'],
  ['stdlib', 'indexbytebody', 'internal/bytealg/indexbyte_amd64.s'],
  ['native', 'merge', '/usr/src/any/merge.c'],
  ['native', 'decode', 'agent/wire/codec.c'],
  ['native', ' gossip::probe::run', ''],
  ['native', 'time.sleep', ''],
  ['native', 'main.py', ''],
  ['native', 'dispatch', 'extensions::event_bindings'],
  ['native', 'je_arena_ralloc', 'gossipd'],
  ['native', '_PyEval_EvalFrame', 'gossipd'],
  ['waiting', '(idle)', ''],
]

for (const [layer, name, file] of EXAMPLES) {
  test(`${name} of ${file || 'nowhere'} is ${LAYERS[layer].label}`, () => {
    assert.equal(layerOf({ name, file }), layer)
  })
}

test('every layer has distinct colours on which its label is readable', () => {
  const rows = Object.entries(LAYERS)
  for (const scheme of ['light', 'dark'] as const) {
    assert.equal(new Set(rows.map(([, row]) => row[scheme])).size, rows.length)
    for (const [layer, row] of rows) {
      // In the dark theme, Waiting has low contrast on purpose. It is shown only on request.
      const least = layer === 'waiting' && scheme === 'dark' ? 2.5 : 4.5
      assert.ok(contrast(row[scheme], '#14181c') >= least, `${scheme} ${layer}`)
    }
  }
})

function contrast(one: string, other: string): number {
  const [dark = 0, light = 0] = [luminance(one), luminance(other)].sort((a, b) => a - b)
  return (light + 0.05) / (dark + 0.05)
}

/** The WCAG 2 definition. */
function luminance(color: string): number {
  const [red = 0, green = 0, blue = 0] = [1, 3, 5]
    .map((at) => Number.parseInt(color.slice(at, at + 2), 16) / 255)
    .map((part) => (part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4))
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue
}
