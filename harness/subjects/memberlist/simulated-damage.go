// The `damage` condition. Most damage is done inside the checksum and the compression, where it reaches the decoders.
package main

import (
	"bytes"
	"compress/lzw"
	"encoding/binary"
	"hash/crc32"
	"math/rand"
	"regexp"
	"slices"
)

var (
	// The keys of memberlist's MessagePack maps are short, capitalised strings.
	fieldName = regexp.MustCompile(`[A-Z][A-Za-z]{1,14}`)
	// Nil, numbers at the edges of their types, and empty or short values of the other types. The largest
	// 32-bit number is missing, because a member would really allocate that many bytes.
	oddValues = []string{
		"\xc0", "\x00", "\x01", "\xff", "\xcc\xff", "\xcd\xff\xff", "\xcf\x7f\xff\xff\xff\xff\xff\xff\xff",
		"\xc3", "\xa0", "\xa1\x01", "\xa3\x01\x02\x03", "\x90", "\x80",
	}
)

// What arrives of a datagram, or of one write to a stream. Callers hold the lock.
func damagedInTransit(from, to *host, protocol string, headerBytes int, data []byte) []byte {
	for _, f := range active {
		if f.Damage > 0 && to != nil && f.selects(from, to, protocol, headerBytes+len(data)) && rand.Float64() < f.Damage {
			f.damaged++
			data = damage(data)
		}
	}
	return data
}

// Leaves `message` itself unchanged.
func damage(message []byte) (result []byte) {
	// The message may be encrypted, damaged already, or in another wire format.
	defer func() {
		if recover() != nil {
			result = damageBytes(message)
		}
	}()
	if rand.Intn(10) == 0 {
		return damageBytes(message)
	}
	switch body := slices.Clip(message[1:]); message[0] {
	case labelType:
		end := 2 + int(body[0])
		return slices.Concat(message[:end], damage(message[end:]))
	case checksumType:
		inner := damage(body[4:])
		return append(binary.BigEndian.AppendUint32([]byte{checksumType}, crc32.ChecksumIEEE(inner)), inner...)
	case compressedType:
		return compress(damage(decompress(body)))
	case compoundType:
		parts := partsOf(body)
		index := rand.Intn(len(parts))
		parts[index] = damage(parts[index])
		result = []byte{compoundType, body[0]}
		for _, part := range parts {
			result = binary.BigEndian.AppendUint16(result, uint16(len(part)))
		}
		return append(result, slices.Concat(parts...)...)
	}
	if rand.Intn(3) == 0 {
		return damageBytes(message)
	}
	return damageField(message)
}

// Replaces the value of one field, or cuts it short. It panics if it finds no field.
func damageField(message []byte) []byte {
	names := slices.DeleteFunc(fieldName.FindAllIndex(message, 200), func(name []int) bool {
		return name[0] == 0 || message[name[0]-1]&0xe0 != 0xa0
	})
	name := names[rand.Intn(len(names))][0]
	start := name + int(message[name-1]&0x1f)
	_, text, size := valueAt(message[start:])
	value := []byte(oddValues[rand.Intn(len(oddValues))])
	if len(text) > 0 && rand.Intn(2) == 0 {
		value = encodeBytes(text[:rand.Intn(len(text))])
	}
	return slices.Concat(message[:start], value, message[start+size:])
}

// Cuts the message, or changes one byte, often one of its first.
func damageBytes(message []byte) []byte {
	if len(message) == 0 {
		return message
	}
	index := rand.Intn(min(len(message), []int{2, 16, len(message)}[rand.Intn(3)]))
	if rand.Intn(3) == 0 {
		return message[:index:index]
	}
	changed := slices.Clone(message)
	changed[index] ^= byte([]int{1 << rand.Intn(8), 1 + rand.Intn(15), 1 + rand.Intn(255)}[rand.Intn(3)])
	return changed
}

func compress(message []byte) []byte {
	var packed bytes.Buffer
	writer := lzw.NewWriter(&packed, lzw.LSB, 8)
	_, _ = writer.Write(message)
	check(writer.Close())
	return slices.Concat([]byte{compressedType}, []byte("\x82\xa4Algo\x00\xa3Buf"), encodeBytes(packed.Bytes()))
}

func encodeBytes(text []byte) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{0xdb}, uint32(len(text))), text...)
}
