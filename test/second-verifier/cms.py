"""The signature of a time-audit statement: CMS SignedData (RFC 5652) in its one allowed encoding.

The parts are taken out with little care, and the whole is built again from them. If that gives the
same bytes, then everything around the parts is as it must be.
"""

from hashlib import sha256

import der
import keys
from der import inside
from errors import Malformed, Refused
from x509 import Certificate, read_certificate

SIGNED_DATA = der.write_oid("1.2.840.113549.1.7.2")
CONTENT_TYPE, MESSAGE_DIGEST, SIGNING_CERTIFICATE_V2 = map(
    der.write_oid, ("1.2.840.113549.1.9.3", "1.2.840.113549.1.9.4", "1.2.840.113549.1.9.16.2.47"))
STATEMENT = der.write_oid("2.25.257672564300882357538667271092805014338.1.1")
SHA256 = der.write(der.SEQUENCE, der.write_oid("2.16.840.1.101.3.4.2.1"))
ECDSA_SHA256 = der.write(der.SEQUENCE, der.write_oid("1.2.840.10045.4.3.2"))


def open_signed_data(data: bytes) -> tuple[bytes, Certificate, list[Certificate]]:
    """The signed content, the certificate whose key signed it, and the others."""
    certificates, statement, identifier, attributes, signature = _take_apart(data)
    signer = next((one for one in certificates if _identifier(one) == identifier), None)
    if signer is None:
        raise Refused("WRONG_SIGNER", "the signer's certificate is missing")
    if _build(statement, certificates, signer, attributes, signature) != data:
        raise Malformed("not the one allowed encoding of a signed statement")
    if attributes != _signed_attributes(statement, signer) or \
            not keys.verify(signer.key, "ecdsa-p256-sha256", der.write(der.SET, attributes), signature):
        raise Refused("SIGNATURE_WRONG", "the statement's signature is wrong")
    return statement, signer, [one for one in certificates if one is not signer]


def _take_apart(data: bytes) -> tuple[list[Certificate], bytes, bytes, bytes, bytes]:
    _, wrapped = inside(der.read(data, der.SEQUENCE))
    _, _, encapsulated, certificates, signers = inside(inside(wrapped)[0])
    kind, content = inside(encapsulated)
    if kind.whole != STATEMENT:
        raise Refused("WRONG_CONTENT", "the signed content is no time-audit statement")
    _, identifier, _, attributes, _, signature = inside(inside(signers)[0])
    return ([read_certificate(one.whole) for one in inside(certificates)], inside(content)[0].content,
            identifier.whole, attributes.content, signature.content)


def _identifier(certificate: Certificate) -> bytes:
    return der.write(der.SEQUENCE, certificate.issuer, certificate.serial)


def _signed_attributes(statement: bytes, signer: Certificate) -> bytes:
    def attribute(kind: bytes, value: bytes) -> bytes:
        return der.write(der.SEQUENCE, kind, der.write(der.SET, value))

    fingerprint = der.write(der.OCTET_STRING, sha256(signer.whole).digest())
    for _ in range(3):  # SigningCertificateV2 { certs { ESSCertIDv2 { certHash } } }
        fingerprint = der.write(der.SEQUENCE, fingerprint)
    return b"".join((  # in the order of DER for a SET OF: the shortest first
        attribute(CONTENT_TYPE, STATEMENT),
        attribute(MESSAGE_DIGEST, der.write(der.OCTET_STRING, sha256(statement).digest())),
        attribute(SIGNING_CERTIFICATE_V2, fingerprint)))


def _build(statement: bytes, certificates: list[Certificate], signer: Certificate, attributes: bytes,
           signature: bytes) -> bytes:
    signer_info = der.write(
        der.SEQUENCE, der.write_integer(1), _identifier(signer), SHA256, der.write(der.context(0), attributes),
        ECDSA_SHA256, der.write(der.OCTET_STRING, signature))
    encapsulated = der.write(
        der.SEQUENCE, STATEMENT, der.write(der.context(0), der.write(der.OCTET_STRING, statement)))
    signed_data = der.write(
        der.SEQUENCE, der.write_integer(3), der.write(der.SET, SHA256), encapsulated,
        der.write(der.context(0), *sorted(one.whole for one in certificates)), der.write(der.SET, signer_info))
    return der.write(der.SEQUENCE, SIGNED_DATA, der.write(der.context(0), signed_data))
