"""Verification of Ed25519 signatures (RFC 8032), with points in extended coordinates (x, y, z, x·y)."""

from functools import lru_cache
from hashlib import sha512

P = 2**255 - 19
ORDER = 2**252 + 27742317777372353535851937790883648493
D = -121665 * pow(121666, -1, P) % P
SQRT_OF_MINUS_1 = pow(2, (P - 1) // 4, P)
NEUTRAL = (0, 1, 1, 0)


@lru_cache(256)  # receipts and audits by token repeat checkpoints
def verify(key: bytes, message: bytes, signature: bytes) -> bool:
    point = decompress(key)
    scalar = int.from_bytes(signature[32:], "little")
    if point is None or len(signature) != 64 or scalar >= ORDER:
        return False
    challenge = int.from_bytes(sha512(signature[:32] + key + message).digest(), "little") % ORDER
    x, y, z, t = _multiply(challenge, point)
    expected = _add(_multiply(scalar, BASE), (-x, y, z, -t))
    return _compress(expected) == signature[:32]


@lru_cache(256)
def sound_key(key: bytes) -> bool:
    """Whether a trust policy may contain the key: canonical, on the curve and not of low order."""
    point = decompress(key)
    return point is not None and _compress(_doublings(point)[3]) != _compress(NEUTRAL)


def decompress(data: bytes):
    """The point, or None if there is none or this is not its canonical form."""
    number = int.from_bytes(data, "little")
    y, odd = number & 2**255 - 1, number >> 255
    if len(data) != 32 or y >= P:
        return None
    square = (y * y - 1) * pow(D * y * y + 1, -1, P) % P
    x = pow(square, (P + 3) // 8, P)
    if x * x % P != square:
        x = x * SQRT_OF_MINUS_1 % P
    if x * x % P != square or (x == 0 and odd):
        return None
    x = P - x if x & 1 != odd else x
    return x, y, 1, x * y % P


def _compress(point) -> bytes:
    x, y, z, _ = point
    inverse = pow(z, -1, P)
    return (y * inverse % P | (x * inverse % P & 1) << 255).to_bytes(32, "little")


def _add(p, q):
    """The addition law of the curve. Both quotients are brought to one denominator, z, which saves the divisions.

    x = (x1·y2 + x2·y1) / (1 + d·x1·x2·y1·y2)        y = (y1·y2 + x1·x2) / (1 − d·x1·x2·y1·y2)
    """
    x1, y1, z1, xy1 = p
    x2, y2, z2, xy2 = q
    one = z1 * z2
    product = D * xy1 * xy2
    x_numerator = (x1 * y2 + x2 * y1) % P
    y_numerator = (y1 * y2 + x1 * x2) % P
    x_denominator = (one + product) % P
    y_denominator = (one - product) % P
    return (x_numerator * y_denominator % P, y_numerator * x_denominator % P,
            x_denominator * y_denominator % P, x_numerator * y_numerator % P)


def _multiply(scalar: int, point):
    result = NEUTRAL
    for bit, multiple in enumerate(_doublings(point)):
        if scalar >> bit & 1:
            result = _add(result, multiple)
    return result


@lru_cache(64)
def _doublings(point) -> list:
    """The point times 1, 2, 4 …, so that a multiple of it is a sum of these."""
    points = [point]
    while len(points) < ORDER.bit_length():
        points.append(_add(points[-1], points[-1]))
    return points


BASE = decompress((4 * pow(5, -1, P) % P).to_bytes(32, "little"))
