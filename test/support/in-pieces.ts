/** Yields the bytes in chunks through one reused buffer, which exposes a parser that keeps a reference to a chunk. */
export function* inPieces(bytes: Uint8Array, pieceBytes: number): Generator<Buffer, void> {
  const piece = Buffer.alloc(pieceBytes)
  for (let at = 0; at < bytes.length; at += pieceBytes) {
    const part = bytes.subarray(at, at + pieceBytes)
    piece.set(part)
    yield piece.subarray(0, part.length)
    piece.fill(0x21)
  }
}
