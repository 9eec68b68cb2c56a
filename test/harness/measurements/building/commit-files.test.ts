import assert from 'node:assert/strict'
import { test } from 'node:test'
import { findReferences } from '../../../../harness/measurements/building/commit-files.ts'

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
  ['log("src")', 'src/README.md', false],
  ['// See README.md\r\n/* LICENSE\r\n * README.md\r\n */\r\n# README.md', 'README.md', false],
  ['fopen("NOTICE.md", "r")', 'README.md', false],
]

test('finds the files that code may embed or read', () => {
  for (const [code, path, isReferenced] of CASES)
    assert.equal(findReferences(['src/member.go'], () => code)(path), isReferenced, code)
})
