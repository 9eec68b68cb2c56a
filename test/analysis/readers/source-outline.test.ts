import assert from 'node:assert/strict'
import { test } from 'node:test'
import { outline } from '../../../analysis/readers/source-outline.ts'

const spans = (path, source) =>
  outline(path, source).map(
    ({ name, firstLine, lines }) => `${name} ${firstLine}-${firstLine + lines.length - 1}`,
  )

test('Go: methods have their receivers, and types and literals hide no function', () => {
  const source = `package p

type T struct {
	f func() { // }
	}
}

var table = map[string]func(){"a": func() {}}

func (k *Keyring) UseKey(key []byte,
	other struct{ a int }) interface{} {
	s := "}" + \`{
func inside() {\` + '}'
	go func() {
	}()
}

func (b list[T]) Len() int { return 1 }
func Map[T any](one T) {
}`
  assert.deepEqual(spans('a.go', source), [
    '(*Keyring).UseKey 10-16',
    'list.Len 18-18',
    'Map 19-20',
  ])
})

test('Rust: methods have their types, and tests are left out', () => {
  const source = `impl<'a, T: Into<Vec<u8>>> Runtime<T> for Glue<'a, T>
where T: Fn() -> u8 {
    pub fn notify(&'a self, bytes: [u8; 4]) -> Result<()> {
        let open = '{'; let raw = r#"}"#;
        fn inner() {}
    }
}
trait Host { fn send(&self); fn report(&self) { } }
mod wire { fn read() {} }
#[cfg(test)]
mod tests {
    fn helper() {}
}
#[test]
fn alone() {}`
  assert.deepEqual(spans('src/lib.rs', source), [
    'Glue::notify 3-6',
    'Host::report 8-8',
    'read 9-9',
  ])
})

test('C and C++: macros, initializers and attributes are not functions', () => {
  const source = `#define EACH(x) for (;;) { \\
  x }
static struct peer peers[MAX(1, 2)] = { {0} };
__attribute__((noinline)) static int
waste(int n)
{
  if (n) { return '}'; }
}
namespace swim { class Table : public Base<int> {
  int size() const { return 0; }
}; }
void Table::merge(Peer p = {}) { }`
  assert.deepEqual(spans('member.cpp', source), [
    'waste 5-8',
    'Table::size 10-10',
    'Table::merge 12-12',
  ])
})

test('lines lose their comments and spaces, also with CRLF, and keep their strings', () => {
  const [{ lines }] = outline('a.c', 'int f() {\r\n  /* a\r\n b */ g( "//x" ); // c\r\n}\r\n')
  assert.deepEqual(lines, ['intf(){', '', 'g("//x");', '}'])
})

test('closures in variables and macros are functions', () => {
  assert.deepEqual(spans('a.go', 'var rare = func() {\n\twork()\n}\nfunc f() {\n}'), [
    'rare 1-3',
    'f 4-5',
  ])
  assert.deepEqual(spans('a.rs', 'macro_rules! send {\n () => { f() }\n}\nfn g() {}'), [
    'send! 1-3',
    'g 4-4',
  ])
})

for (const [path, hiding] of [
  ['a.rs', '/* a /* b */ { */'],
  ['a.c', '#define A 1 /* a\n { */'],
  ['a.c', '// a \\\n {'],
  ['a.c', '#if 0\nit\'s "old {\n#endif'],
  ['a.c', 'int e() {\n#if A\n if (a &&\n#else\n if (b &&\n#endif\n c) { }\n }'],
  ['a.c', 'int e() {\n if (a) {\n#if A\n }\n#else\n }\n#endif\n }'],
]) {
  test(`${JSON.stringify(hiding)} does not hide the rest of a file`, () => {
    const line = hiding.split('\n').length + 1
    assert.equal(spans(path, `${hiding}\nfn last() {}`).at(-1), `last ${line}-${line}`)
  })
}

test("our agent's TypeScript has methods and functions, and its types and values are none", () => {
  const source = `type A = { f(): void }
const TABLE = { g() { return /[{]/ } }
export class Batch<T> implements B {
  readonly #sizes = new Map<string, number>()
  #slot = f(1)
  datagram(
    slot: number,
  ): { bytes: number } {
    return { bytes: \`\${slot}\` }
  }
  get #size(): number {
    return '}'
  }
}
export const send = (to: string): void => {
}
export function* all<T>(one: T) {
}`
  assert.deepEqual(spans('agent/a.ts', source), [
    'Batch.datagram 6-10',
    'Batch.#size 11-13',
    'send 15-16',
    'all 17-18',
  ])
})

test('another language has no functions', () => {
  assert.deepEqual(outline('a.py', 'def f(): {}'), [])
})

test('a block that both branches of an #if open hides no function', () => {
  const source = 'int f() {\n#if A\n if (a) {\n#else\n if (b) {\n#endif\n }\n}\nint g() {\n}'
  assert.deepEqual(spans('a.c', source), ['f 1-8', 'g 9-10'])
})

test("braces and angles in a function's header do not end it", () => {
  const source = `A::A() : x{1}, y{2} {
  if (a) { b(); }
}
template <typename T, int N = 3> void f() { }
std::function<void(int)> g() { }
auto operator<(A a, A b) -> bool { }`
  assert.deepEqual(spans('a.cc', source), ['A::A 1-3', 'f 4-4', 'g 5-5', 'operator< 6-6'])
  assert.deepEqual(spans('a.zig', 'fn f() error{A}!void {\n g();\n}'), ['f 1-3'])
})
