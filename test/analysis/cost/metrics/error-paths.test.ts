import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isErrorPath } from '../../../../analysis/cost/metrics/error-paths.ts'
import { outline } from '../../../../analysis/readers/source-outline.ts'

/** Each statement that runs only after an error is marked. */
const SOURCES = {
  'a.go': `func f() {
    if size > limit {
      return 0, nil, fmt.Errorf("too large: %d", size) // error
    }
    if err := read(); err != nil {
      log(err) // error
      return nil, err // error
    } else {
      count++
    }
    if hasKey {
      plain, err := decrypt()
      return plain, err
    }
    return errNoKey // error
  }`,
  'a.rs': `fn f() {
    if let Err(cause) = send() {
      warn!("{cause}"); // error
    }
    if is_full {
      return Err(Error::Full); // error
    }
    return Ok(seal());
  }`,
}

for (const [path, source] of Object.entries(SOURCES)) {
  test(`error paths are told from optional work in ${path}`, () => {
    const [outlined] = outline(path, source)
    const lines = source.split('\n')
    assert.deepEqual(
      lines.filter((line, index) => !/^\s*\}/.test(line) && isErrorPath(outlined, index + 1)),
      lines.filter((line) => line.endsWith('// error')),
    )
  })
}
