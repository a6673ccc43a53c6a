"""Certificates of X.509 (RFC 5280), as far as the document's "Certificates and TLS" uses them."""

import calendar
import re
import time
from functools import lru_cache
from typing import NamedTuple

import der
import keys
from errors import Malformed, Refused

SIGNATURE_ALGORITHMS = {  # AlgorithmIdentifier: name
    der.write(der.SEQUENCE, der.write_oid("1.2.840.10045.4.3.2")): "ecdsa-p256-sha256",
    der.write(der.SEQUENCE, der.write_oid("1.2.840.10045.4.3.3")): "ecdsa-p384-sha384",
    der.write(der.SEQUENCE, der.write_oid("1.2.840.113549.1.1.11"), b"\x05\0"): "rsa-pkcs1-sha256",
}
KEY_USAGE, ALTERNATIVE_NAME, BASIC_CONSTRAINTS, EXTENDED_KEY_USAGE = (
    der.write_oid(f"2.5.29.{number}") for number in (15, 17, 19, 37))
KNOWN_EXTENSIONS = {KEY_USAGE, ALTERNATIVE_NAME, BASIC_CONSTRAINTS, EXTENDED_KEY_USAGE}
SIGNS_STATEMENTS = der.write_oid("2.25.257672564300882357538667271092805014338.4.1")
DIGITAL_SIGNATURE, CERT_SIGN = 0x80, 0x04  # first octet of the key usage
URI = 0x86  # [6] in a GeneralName


class Certificate(NamedTuple):
    whole: bytes
    signed: bytes
    algorithm: bytes
    signature: bytes
    serial: bytes
    issuer: bytes
    subject: bytes
    not_before: int  # POSIX seconds
    not_after: int
    key: bytes
    extensions: dict[bytes, bytes]
    critical: set[bytes]

    def is_authority(self) -> bool:
        return self._constraints()[:1] == [b"\xff"] and bool(self.key_usage() & CERT_SIGN)

    def path_length(self) -> int | None:
        """How many authorities may stand between this one and the end; None: any number."""
        constraints = self._constraints()
        return int.from_bytes(constraints[1], "big") if len(constraints) > 1 else None

    def may_issue(self, authorities_below: int) -> bool:
        """For another party's authority, which need not state a key usage."""
        limit = self.path_length()
        return self._constraints()[:1] == [b"\xff"] and (limit is None or authorities_below <= limit) and \
            (KEY_USAGE not in self.extensions or bool(self.key_usage() & CERT_SIGN))

    def key_usage(self) -> int:
        value = self.extensions.get(KEY_USAGE)
        return int.from_bytes(der.read(value, der.BIT_STRING).content[1:2], "big") if value else 0

    def purposes(self) -> list[bytes]:
        usage = self.extensions.get(EXTENDED_KEY_USAGE)
        return [purpose.whole for purpose in der.inside(der.read(usage, der.SEQUENCE))] if usage else []

    def signs_statements(self) -> bool:
        return self.key_usage() & DIGITAL_SIGNATURE and SIGNS_STATEMENTS in self.purposes()

    def uris(self) -> list[str]:
        names = self.extensions.get(ALTERNATIVE_NAME)
        found = der.read_all(der.read(names, der.SEQUENCE).content) if names else []
        return [name.content.decode("ascii", "replace") for name in found if name.tag == URI]

    def _constraints(self) -> list[bytes]:
        value = self.extensions.get(BASIC_CONSTRAINTS)
        return [item.content for item in der.read_all(der.read(value, der.SEQUENCE).content)] if value else []


@lru_cache(256)
def read_certificate(data: bytes) -> Certificate:
    """A certificate of the cluster's own profile."""
    certificate = read_foreign_certificate(data)
    fields = der.inside(der.read(certificate.signed, der.SEQUENCE))
    if len(fields) != 8 or fields[0].whole != b"\xa0\3\2\1\2" or fields[7].tag != der.context(3):
        raise Malformed("not an X.509 certificate of version 3 with extensions")
    if fields[2].whole != certificate.algorithm or not certificate.critical <= KNOWN_EXTENSIONS:
        raise Malformed("a certificate with two signature algorithms, or an unknown critical extension")
    return certificate


def read_foreign_certificate(data: bytes) -> Certificate:
    """A certificate of any version, with any extensions."""
    signed, algorithm, signature = _exactly(3, der.read(data, der.SEQUENCE))
    fields = der.inside(der.expect(signed, der.SEQUENCE))
    serial, _, issuer, validity, subject, key, *optional = fields[1:] if fields[0].tag == der.context(0) else fields
    if der.expect(signature, der.BIT_STRING).content[:1] != b"\0":
        raise Malformed("a certificate whose signature is not whole octets")
    not_before, not_after = map(_posix, _exactly(2, validity))
    extensions = [one for field in optional if field.tag == der.context(3)
                  for one in der.inside(der.read(field.content, der.SEQUENCE))]
    return Certificate(data, signed.whole, algorithm.whole, signature.content[1:], serial.whole, issuer.whole,
                       subject.whole, not_before, not_after, key.whole, *_read_extensions(extensions))


def verify_signer(signer: Certificate, others: list[Certificate], anchors: list[Certificate],
                  identity: str, when: int) -> None:
    """Checks a certificate for time-audit statements of this identity, and its chain, at a POSIX time."""
    if signer.uris() != [identity]:
        raise Refused("WRONG_SIGNER", f"the signer's certificate is not that of {identity}")
    if not signer.signs_statements() or not signer.key.startswith(keys.BEFORE_POINT[keys.P256]):
        raise Refused("WRONG_KEY_USAGE", "the signer's certificate is not for time-audit statements")
    current, authorities = signer, 0
    while True:
        _require_valid(current, when)
        issuer = _find_issuer(current, anchors) or _find_issuer(current, others)
        if issuer is None:
            raise Refused("UNKNOWN_ISSUER", "the signer's certificate does not lead to a trust anchor")
        if not issuer.is_authority():
            raise Refused("NOT_AN_AUTHORITY", "an issuer in the chain may not issue certificates")
        limit = issuer.path_length()
        if limit is not None and authorities > limit or authorities > len(others):
            raise Refused("PATH_TOO_LONG", "the chain is longer than an authority in it allows")
        if issuer in anchors:
            return _require_valid(issuer, when)
        current, authorities = issuer, authorities + 1


def _require_valid(certificate: Certificate, when: int) -> None:
    if when < certificate.not_before:
        raise Refused("NOT_YET_VALID", "a certificate in the chain was not valid yet")
    if when > certificate.not_after:
        raise Refused("EXPIRED", "a certificate in the chain had expired")


def _find_issuer(certificate: Certificate, candidates: list[Certificate]) -> Certificate | None:
    algorithm = SIGNATURE_ALGORITHMS.get(certificate.algorithm)
    if algorithm is None:
        raise Refused("ALGORITHM_NOT_ALLOWED", "a certificate is signed with another algorithm")
    for candidate in candidates:
        if candidate.subject == certificate.issuer and \
                keys.verify(candidate.key, algorithm, certificate.signed, certificate.signature):
            return candidate
    return None


def _exactly(count: int, element: der.Element) -> list[der.Element]:
    items = der.read_all(der.expect(element, der.SEQUENCE).content)
    if len(items) != count:
        raise Malformed(f"{len(items)} elements instead of {count}")
    return items


def _posix(element: der.Element) -> int:
    text = element.content.decode("ascii", "replace")
    if element.tag == der.UTC_TIME:  # two digits of the year: 1950 to 2049
        text = ("19" if text >= "50" else "20") + text
    if element.tag not in (der.UTC_TIME, der.GENERALIZED_TIME) or not re.fullmatch(r"\d{14}Z", text, re.ASCII):
        raise Malformed("a time of another form")
    try:
        return calendar.timegm(time.strptime(text, "%Y%m%d%H%M%SZ"))
    except ValueError:
        raise Malformed("an impossible time") from None


def _read_extensions(extensions: list[der.Element]) -> tuple[dict[bytes, bytes], set[bytes]]:
    """The values by identifier, and the identifiers of the critical ones."""
    values, critical = {}, set()
    for extension in extensions:
        identifier, *flags, value = der.inside(der.expect(extension, der.SEQUENCE))
        if [flag.whole for flag in flags] not in ([], [b"\1\1\xff"]) or identifier.whole in values:
            raise Malformed("a malformed extension, or one twice")
        values[identifier.whole] = der.expect(value, der.OCTET_STRING).content
        if flags:
            critical.add(identifier.whole)
    return values, critical
