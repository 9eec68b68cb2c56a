import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { findDefinitions } from '../../../../harness/profiles/symbols/find-definitions.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const FILES = {
  'member.c':
    'void save(int fd);\nint main() {\n  return save(1);\n}\nstatic void *save(int fd) {\n}',
  'old.c': 'void twice(void) {}',
  'new.c': 'void twice(void) {}',
  'node.go': 'func (a *Ack) encode() {}\nfunc (p *Ping) encode() {}',
  'src/net.rs': 'trait Link {\n  fn send();\n}\nimpl Link for Udp {\n  async fn send() {}\n}',
  'src/Peer.java': 'class Peer {\n  void handle(int a) {}\n  void handle(long a) {}\n}',
  'src/Seed.java': 'class Seed {\r\n  public void handle(int a)\r\n  {}\r\n}',
  'swim/node.py': 'class Node:\n    async def on_ping(self):\n        pass',
  'member.mjs': 'onAck(message)\nclass Member {\n  async onAck(message) {\n  }\n}',
  'lib/old.js':
    'class A {\n  ackFor (seq) {\n  }\n}\nA.prototype.merge = function (list) {}\nconst pick = list => 0',
  'target/copy.rs': 'fn built() {}',
}
const PLACES = {
  save: 'member.c:5',
  'save.isra.0': 'member.c:5',
  'example.com/swim.(*Ping).encode.func1': 'node.go:2',
  '<swim::net::Udp as swim::net::Link>::send::{{closure}}': 'src/net.rs:5',
  '<swim::net::Udp as swim::net::Link>::send::<alloc::string::String>': 'src/net.rs:5',
  'org.swim.Peer.handle': 'src/Peer.java',
  'org.swim.Seed.lambda$handle$0': 'src/Seed.java:2',
  onAck: 'member.mjs:3',
  ackFor: 'lib/old.js:2',
  merge: 'lib/old.js:5',
  pick: 'lib/old.js:6',
  'Node.on_ping': 'swim/node.py:2',
}

test('a function gets its definition, and none if that is ambiguous or not in the sources', async () => {
  await using folder = await temporaryFolder()
  for (const [name, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(folder.path, name)), { recursive: true })
    writeFileSync(join(folder.path, name), text)
  }
  const names = [...Object.keys(PLACES), 'twice', 'built', 'memcpy', 'operator()', '(anonymous)']
  assert.deepEqual(findDefinitions(names, folder.path), PLACES)
})
