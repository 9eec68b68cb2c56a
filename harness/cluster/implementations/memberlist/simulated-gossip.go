// memberlist tells its application neither suspicions nor incarnations. As in real runs, they are read from packets.
package main

import (
	"bytes"
	"compress/lzw"
	"encoding/binary"
	"io"
	"sync"
)

const suspectType, aliveType, deadType, compoundType, compressedType, checksumType = 3, 4, 5, 7, 9, 12

type update struct{ messageType, incarnation int }

var (
	emptyPing = []byte{0, 0x80}
	// Names and addresses of members that were moved, replaced or renamed. Gossip about them is not read.
	ambiguous     = map[string]bool{}
	decompressors = sync.Pool{New: func() any { return new(lzw.Reader) }}
	// The size of the number or length that follows a MessagePack tag.
	tagWidths = map[byte]int{0xcc: 1, 0xcd: 2, 0xce: 4, 0xc4: 1, 0xc5: 2, 0xd9: 1, 0xda: 2}
)

// A member gossips each change of its view, so its packets show that view.
func (p *process) readGossip(message []byte) {
	// A checkout may have another wire format.
	defer func() { _ = recover() }()
	switch body := message[1:]; message[0] {
	case checksumType:
		p.readGossip(body[4:])
	case compressedType:
		_, compressed := field(body, "\xa3Buf")
		reader := decompressors.Get().(*lzw.Reader)
		reader.Reset(bytes.NewReader(compressed), lzw.LSB, 8)
		plain, _ := io.ReadAll(reader)
		decompressors.Put(reader)
		p.readGossip(plain)
	case compoundType:
		lengths, parts := body[1:], body[1+2*int(body[0]):]
		for i := range int(body[0]) {
			length := binary.BigEndian.Uint16(lengths[2*i:])
			p.readGossip(parts[:length])
			parts = parts[length:]
		}
	case suspectType, aliveType, deadType:
		incarnation, _ := field(body, "\xabIncarnation")
		_, peer := field(body, "\xa4Node")
		if p.isNews(string(peer), update{int(message[0]), incarnation}) && message[0] != deadType {
			line := event{"event": "member", "peer": string(peer), "state": "alive", "incarnation": incarnation}
			if _, reporter := field(body, "\xa4From"); message[0] == suspectType {
				line["state"], line["by"], line["why"] = "suspect", string(reporter), "gossip"
				if string(reporter) == p.config.Name {
					line["why"] = "probe-failed"
				}
			}
			p.report(line)
		}
	}
}

func (p *process) isNews(peer string, next update) bool {
	defer lock()()
	if p.gossiped[peer] == next || ambiguous[peer] {
		return false
	}
	p.gossiped[peer] = next
	return true
}

// The unsigned integer or the bytes under an encoded key of a MessagePack map.
func field(message []byte, key string) (number int, text []byte) {
	_, value, isFound := bytes.Cut(message, []byte(key))
	if !isFound {
		return 0, nil
	}
	tag, value := value[0], value[1:]
	switch {
	case tag < 0x80:
		return int(tag), nil
	case tag&0xe0 == 0xa0:
		return 0, value[:tag&0x1f]
	}
	for _, digit := range value[:tagWidths[tag]] {
		number = number<<8 | int(digit)
	}
	if 0xcc <= tag && tag <= 0xce {
		return number, nil
	}
	return 0, value[tagWidths[tag]:][:number]
}
