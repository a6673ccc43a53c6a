"""RFC 3161 tokens: their content, their signature, and their signer's certificate (whole-log.md)."""

import base64
import calendar
import hashlib
import re
import time
from typing import NamedTuple

import der
import keys
from der import inside
from errors import FAULTS, Malformed
from statement import SECOND
from x509 import KNOWN_EXTENSIONS, Certificate, read_foreign_certificate

SIGNED_DATA, TST_INFO, MESSAGE_DIGEST, TIME_STAMPING, POLICIES = map(der.write_oid, (
    "1.2.840.113549.1.7.2", "1.2.840.113549.1.9.16.1.4", "1.2.840.113549.1.9.4", "1.3.6.1.5.5.7.3.8", "2.5.29.32"))
GEN_TIME = re.compile(rb"(\d{12})(\d\d)(?:\.(\d{1,9})\d*)?Z")
# Only white space or a byte order mark may precede BEGIN on its line, so that a root can be commented out. Where files were joined without
# a line break, an END precedes it.
SPACES = rb"(?:\xef\xbb\xbf|[ \t])*"
JOINED_END = re.compile(rb"(?m)^(" + SPACES + rb"-----END [A-Z0-9 ]+-----)")
PEM = re.compile(rb"(?:^|[\r\n])" + SPACES + rb"-----BEGIN CERTIFICATE-----([A-Za-z0-9+/=\s]*)-----END CERTIFICATE-----")
SHAKE_256 = der.write_oid("2.16.840.1.101.3.4.2.12")
MAX_PATH, MAX_CERTIFICATES = 8, 32
LATE_AFTER_S = 2 * 86_400


class Token(NamedTuple):
    imprint: tuple[str | None, bytes]  # the name of the hash algorithm, and the hash
    time: int  # genTime in POSIX nanoseconds
    resolution: int  # the value of its last digit
    nonce: int | None
    certificates: list[bytes]
    hash: str | None  # None for SHAKE256
    algorithm: bytes
    attributes: bytes
    signature: bytes

    def is_signed_by(self, spki: bytes) -> bool:
        return keys.verify_foreign(spki, self.algorithm, self.hash, self.attributes, self.signature)


def read_token(data: bytes, any_day: bool = False) -> Token:
    """Also checks that the signed attributes hold the hash of the content."""
    kind, wrapped = inside(der.read(der.from_ber(data), der.SEQUENCE))
    _, _, encapsulated, *optional, signers = inside(inside(wrapped)[0])
    content_type, content = inside(encapsulated)
    if (kind.whole, content_type.whole) != (SIGNED_DATA, TST_INFO):
        raise Malformed("not a time-stamp token")
    info = inside(content)[0].content
    _, _, digest, attributes, algorithm, signature, *_ = inside(inside(signers)[0])
    hash_name = keys.hash_name(digest)
    values = {name.whole: inside(value)[0].content for name, value in map(inside, inside(attributes))}
    is_shake = algorithm.whole in keys.ML_DSA and inside(digest)[0].whole == SHAKE_256
    computed = hashlib.shake_256(info).digest(64) if is_shake else hash_name and hashlib.new(hash_name, info).digest()
    if computed is None or values.get(MESSAGE_DIGEST) != computed:
        raise Malformed("the token's content is not the one that was signed")
    _, _, imprint, _, gen_time, *rest = inside(der.read(der.from_ber(info), der.SEQUENCE))
    imprint_algorithm, hashed = inside(imprint)
    nonce = next((int.from_bytes(item.content, "big") for item in rest if item.tag == der.INTEGER), None)
    certificates = [one.whole for item in optional if item.tag == der.context(0) for one in inside(item)]
    return Token((keys.hash_name(imprint_algorithm), hashed.content), *_read_time(gen_time.content, any_day), nonce,
                 certificates, hash_name, algorithm.whole, der.write(der.SET, attributes.content), signature.content)


def certified_time(data: bytes, note: bytes, roots: list[Certificate]) -> int | None:
    """genTime in POSIX seconds, if this is a token on the note and the roots certify its signer."""
    try:
        token = read_token(data)
        name, digest = token.imprint
        counts = name is not None and digest == hashlib.new(name, note).digest() and _is_certified(token, roots)
    except FAULTS:
        return None
    return token.time // SECOND if counts else None


def utc_label(seconds: int) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


def read_roots(data: bytes) -> list[Certificate]:
    """The certificates in a PEM or DER file; none if it is something else."""
    try:
        blocks = PEM.findall(JOINED_END.sub(rb"\1\n", data))
        return readable_certificates(list(map(base64.b64decode, blocks)) or [data])
    except ValueError:
        return []


def _is_certified(token: Token, roots: list[Certificate]) -> bool:
    """Whether the signer's certificate is for time-stamping, and its path to a root was valid at genTime."""
    usable = [one for one in roots + readable_certificates(token.certificates[:MAX_CERTIFICATES])
              if one.not_before <= token.time // SECOND <= one.not_after and one.critical <= {*KNOWN_EXTENSIONS, POLICIES}]
    reached = [one for one in usable if TIME_STAMPING in one.purposes() and token.is_signed_by(one.key)]
    for authorities_below in range(MAX_PATH):
        if any(one in roots for one in reached):
            return True
        reached = [issuer for issuer in usable
                   if issuer.may_issue(authorities_below) and any(_is_issued_by(one, issuer) for one in reached)]
    return False


def readable_certificates(encodings: list[bytes]) -> list[Certificate]:
    certificates = []
    for data in encodings:
        try:
            certificates.append(read_foreign_certificate(data))
        except FAULTS:
            pass  # a token may also carry attribute certificates, for example
    return certificates


def _is_issued_by(certificate: Certificate, issuer: Certificate) -> bool:
    return certificate.issuer == issuer.subject and \
        keys.verify_foreign(issuer.key, certificate.algorithm, None, certificate.signed, certificate.signature)


def _read_time(text: bytes, any_day: bool) -> tuple[int, int]:
    match = GEN_TIME.fullmatch(text)
    if match is None:
        raise Malformed("genTime has another form")
    # State machine version 7 accepted a day beyond the end of its month, and counted on into the next month.
    month, day = time.strptime(match[1][:6].decode(), "%Y%m"), time.strptime(match[1][6:].decode(), "%d%H%M")
    seconds = calendar.timegm((*month[:2], *day[2:5], int(match[2])))
    exists = day.tm_mday <= calendar.monthrange(*month[:2])[1] and (match[2] != b"60" or time.gmtime(seconds)[2:6] == (1, 0, 0, 0))
    if not (exists or any_day):
        raise Malformed("genTime is no instant of UTC")
    digits = match[3] or b""
    return seconds * SECOND + int(digits.ljust(9, b"0")), 10**(9 - len(digits))
