"""DER (X.690): reading with every rule of the single encoding enforced, and writing."""

from typing import NamedTuple

from errors import Malformed

BOOLEAN, INTEGER, BIT_STRING, OCTET_STRING, OID, ENUMERATED = 0x01, 0x02, 0x03, 0x04, 0x06, 0x0A
UTF8_STRING, UTC_TIME, GENERALIZED_TIME, SEQUENCE, SET = 0x0C, 0x17, 0x18, 0x30, 0x31
CONSTRUCTED = 0x20
NULL = b"\5\0"
MAX_BER_DEPTH = 64


def context(number: int) -> int:
    """The constructed tag [number]."""
    return 0xA0 | number


class Element(NamedTuple):
    tag: int
    content: bytes
    whole: bytes


def read_all(data: bytes) -> list[Element]:
    """The elements that `data` consists of."""
    elements, at = [], 0
    while at < len(data):
        if data[at] & 31 == 31 or at + 1 >= len(data):
            raise Malformed("DER ends early or has a long tag")
        length, start = data[at + 1], at + 2
        if length >= 128:
            start += length - 128
            length = int.from_bytes(data[at + 2:start], "big")
        end = start + length
        if end > len(data) or write(data[at], data[start:end]) != data[at:end]:
            raise Malformed("DER ends early or has a length that is not minimal")
        elements.append(Element(data[at], data[start:end], data[at:end]))
        at = end
    return elements


def read(data: bytes, tag: int) -> Element:
    """The only element of `data`, which must have this tag."""
    elements = read_all(data)
    if len(elements) != 1:
        raise Malformed("not exactly one DER element")
    return expect(elements[0], tag)


def inside(element: Element) -> list[Element]:
    return read_all(element.content)


def expect(element: Element, tag: int) -> Element:
    if element.tag != tag:
        raise Malformed(f"DER tag {element.tag:#x} instead of {tag:#x}")
    return element


def integer(element: Element, tag: int = INTEGER) -> int:
    number = int.from_bytes(expect(element, tag).content, "big", signed=True)
    if write_integer(number, tag) != element.whole:
        raise Malformed("an integer that is not minimal")
    return number


def from_ber(data: bytes) -> bytes:
    """The first element of BER, with shortest lengths and with its octet strings in one piece."""
    return _from_ber(data, 0, 0)[0].whole


def _from_ber(data: bytes, at: int, depth: int) -> tuple[Element, int]:
    """The element that begins at `at`, and the position after it."""
    tag, length, at = data[at], data[at + 1], at + 2
    is_indefinite = length == 128
    if length >= 128:
        length, at = int.from_bytes(data[at:at + length - 128], "big"), at + length - 128
    end = at + length
    if end > len(data) or depth > MAX_BER_DEPTH or is_indefinite and not tag & CONSTRUCTED:
        raise Malformed("BER ends early, is nested too deeply, or has a value without a length")
    if not tag & CONSTRUCTED:
        return Element(tag, data[at:end], write(tag, data[at:end])), end
    parts = []
    while data[at:at + 2] != b"\0\0" if is_indefinite else at < end:
        part, at = _from_ber(data, at, depth + 1)
        parts.append(part.content if tag == CONSTRUCTED | OCTET_STRING else part.whole)
    tag, content = OCTET_STRING if tag == CONSTRUCTED | OCTET_STRING else tag, b"".join(parts)
    return Element(tag, content, write(tag, content)), at + 2 * is_indefinite


def write(tag: int, *parts: bytes) -> bytes:
    content = b"".join(parts)
    size = len(content)
    if size < 128:
        return bytes([tag, size]) + content
    length = size.to_bytes((size.bit_length() + 7) // 8, "big")
    return bytes([tag, 128 + len(length)]) + length + content


def write_integer(number: int, tag: int = INTEGER) -> bytes:
    magnitude = number if number >= 0 else ~number
    return write(tag, number.to_bytes(magnitude.bit_length() // 8 + 1, "big", signed=True))


def write_oid(dotted: str) -> bytes:
    first, second, *rest = map(int, dotted.split("."))
    content = b""
    for arc in (40 * first + second, *rest):
        octets = [arc & 127]
        while arc := arc >> 7:
            octets.insert(0, 128 | arc & 127)
        content += bytes(octets)
    return write(OID, content)
