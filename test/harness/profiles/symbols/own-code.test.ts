import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseFolded } from '../../../../analysis/profiles/readers/folded.ts'
import { distinctClosure } from '../../../../harness/profiles/symbols/binutils.ts'
import {
  goRule,
  rustRule,
  withSubjectAsOwn,
} from '../../../../harness/profiles/symbols/own-code.ts'

test('crates of the workspace are own code, whatever the executable is called', () => {
  const rule = rustRule(
    'overflowsrc/probing.rs/home/u/.cargo/registry/src/index/tokio-util-0.7.1/src/probing.rsbad tag/srv/gossip-wire/src/lib.rs',
  )
  const origins = {
    'swim_rs::probing::Prober::tick': 'own',
    '<u8 as swim_rs::probing::Encode>::encode': 'own',
    'gossip_wire::codec::decode': 'own',
    'tokio_util::probing::poll': 'library',
    'itoa::buffer::format': 'library',
    'core::ptr::drop_in_place<swim_rs::probing::Prober>': 'stdlib',
  }
  for (const [name, origin] of Object.entries(origins))
    assert.equal(rule({ name, file: 'server', layer: 'library' }), origin, name)
  assert.equal(rule({ name: 'TOKIO_init', file: 'server', layer: 'own' }), 'library')
  assert.equal(rule({ name: 'exported_by_us', file: 'server', layer: 'own' }), undefined)
})

test('a crate without a path has no known owner if another crate has the modules of the package', () => {
  const strings = 'src/lib.rs src/main.rs src/gossip.rs'
  const originsWith = (symbols) =>
    ['waker_fn::Helper<F>::wake', 'swim::send', 'server::main'].map((name) =>
      rustRule(strings, symbols)({ name, file: 'x', layer: 'library' }),
    )
  const others = '_ZN8waker_fn15Helper$LT$F$GT$4wake17h55E\0_ZN6server4main17h01E\0'
  assert.deepEqual(originsWith(`${others}_ZN4swim6gossip3run17h02E`), [undefined, 'own', 'own'])
  assert.equal(originsWith(others)[1], 'own')
  const v0 = '_RNvCs7Gw1_6server4main\0_RNvNtCsbO0DaTZ5sRB_4swim6gossip3run'
  assert.deepEqual(originsWith(v0), [undefined, 'own', 'own'])
})

test("Go's main module is own code, and a module with a longer name is not", () => {
  const rule = goRule({ path: 'example.com/a/swim/cmd/d', module: 'example.com/a/swim' })
  const originOf = (name: string) => rule({ name, file: 'd', layer: 'library' })
  assert.equal(originOf('example.com/a/swim.(*Node).probe'), 'own')
  assert.equal(originOf('example.com/a/swim/wire.Encode'), 'own')
  assert.equal(originOf('example.com/a/swimming.Encode'), undefined)
})

test("in a shared object, only the subject's crates are own code", () => {
  const stack = 'std::rt::run (_k.so);tokio::run (_k.so);<kinship_net::Actor>::run (_k.so) 1'
  const profile = parseFolded(stack, {
    title: '',
    kind: 'on-cpu',
    counts: 'samples',
    hasThreads: false,
  })
  assert.deepEqual(
    withSubjectAsOwn(profile, 'kinship').frames.map(({ layer }) => layer),
    ['stdlib', 'library', 'own'],
  )
})

test('inlined closures without a path are told apart by their file and their host', () => {
  assert.deepEqual(
    [
      distinctClosure('{closure#1}<u8>', '/src/probe.rs:7:2', 'member::Prober::tick'),
      distinctClosure('{closure#1}', '/src/wire.rs:9', 'std::rt::run::<u8>'),
      distinctClosure('member::encode', '/src/wire.rs:9', 'member::main'),
    ],
    ['{closure#1} of probe.rs in tick', '{closure#1} of wire.rs in run', 'member::encode'],
  )
})
