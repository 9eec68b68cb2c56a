import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  findReferences,
  readCommitFiles,
} from '../../../../harness/building/checkout/commit-files.ts'
import { gitSandbox } from '../../../support/git-sandbox.ts'

const CASES: readonly [code: string, path: string, isReferenced: boolean][] = [
  ['//go:embed NOTICE.md', 'src/NOTICE.md', true],
  ['//go:embed a.txt all:texts', 'src/texts/deep/hello.md', true],
  ['//go:embed texts/*.md', 'README.md', false],
  ['const A: &str = include_str!("../README.md");', 'README.md', true],
  ['#![doc = include_str!("../README.md")]', 'README.md', false],
  ['sprintf(path, "%s.md", name);', 'motd.md', true],
  ['open(f"{name}.md")', 'motd.md', true],
  ['os.listdir("./banners/")', 'banners/one.md', true],
  ['open("my notes.md")', 'my notes.md', true],
  ['#  define BANNER "NOTICE.md"', 'NOTICE.md', true],
  ['#  include "NOTICE.md"', 'NOTICE.md', true],
  ['/* The banner */ "NOTICE.md",', 'NOTICE.md', true],
  ['Command::new("a").env("B", "c")', '.env', false],
  ['load(".env")', '.env', true],
  ['log("src")', 'src/README.md', false],
  ['// See README.md\r\n/* LICENSE\r\n * README.md\r\n */\r\n# README.md', 'README.md', false],
  ['fopen("NOTICE.md", "r")', 'README.md', false],
]

test('finds the files that code may embed or read', () => {
  for (const [code, path, isReferenced] of CASES)
    assert.equal(findReferences(['src/member.go'], () => code)(path), isReferenced, code)
})

test('follows links to data', async () => {
  await using box = await gitSandbox()
  const checkout = box.sh(`repo shop; mkdir docs
    echo 'banner = open("banner"), listdir("texts")' > member.py
    touch NOTICE.md README.md docs/one.md
    ln -s NOTICE.md banner; ln -s docs texts; ln -s README.md index.md
    version 1; git rev-parse HEAD`)
  const tree = box.at('shop')
  const { refersTo } = await readCommitFiles({ repository: tree, checkout, tree })
  assert.deepEqual(['NOTICE.md', 'docs/one.md', 'README.md'].map(refersTo), [true, true, false])
})
