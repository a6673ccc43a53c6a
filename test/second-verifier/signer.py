"""The moment of a token, and whether a registered unit signed it (docs/reference/formats.md, "The signer of a token")."""

import hashlib
from typing import NamedTuple

import der
import keys
from audits import Moment, audits_around, last
from bracket import ALTERED, NO, NOT_SHOWN, YES, Audit, Evidence
from certificate import TAI_MINUS_UTC
from der import inside
from statement import SECOND
from tokens import Token, read_token, readable_certificates, utc_label
from x509 import Certificate

SIGNING_CERTIFICATE_V2 = der.write_oid("1.2.840.113549.1.9.16.2.47")
ACCURACY_UNITS = {der.INTEGER: SECOND, 0x80: 1_000_000, 0x81: 1_000}


class Claim(NamedTuple):
    token: Token
    made: Moment  # in POSIX nanoseconds
    signer_id: der.Element
    is_leap_second: bool
    hash: bytes  # of its TSTInfo

    def names(self, certificate: Certificate) -> bool:
        attributes = {name.whole: value for name, value in map(inside, inside(der.read(self.token.attributes, der.SET)))}
        if SIGNING_CERTIFICATE_V2 in attributes:
            first, *rest = inside(inside(inside(inside(attributes[SIGNING_CERTIFICATE_V2])[0])[0])[0])
            name, digest = (keys.hash_name(first), rest[0]) if first.tag == der.SEQUENCE else ("sha256", first)
            if name:
                return hashlib.new(name, certificate.whole).digest() == digest.content
        if self.signer_id.tag == der.SEQUENCE:
            return self.signer_id.content == certificate.issuer + certificate.serial
        return der.write(der.OCTET_STRING, self.signer_id.content) in certificate.extensions.values()

    def is_within(self, certificate: Certificate) -> bool:
        return certificate.not_before <= self.token.time // SECOND <= certificate.not_after

    def unit_among(self, certificates: list[Certificate]) -> Certificate | None:
        ranked = sorted(certificates, key=lambda one: (not self.names(one), not self.is_within(one)))
        return next((one for one in ranked if self.token.is_signed_by(one.key)), None)


class Changes(NamedTuple):
    during: list[dict]  # the states of the device within the moment
    proven: bool
    lacks_record: bool
    group: set[str]


def read_claim(data: bytes) -> Claim:
    """`data` is a token or a response, in DER or BER."""
    outer = der.read(der.from_ber(data), der.SEQUENCE)
    content_info = inside(outer)[1] if inside(outer)[0].tag == der.SEQUENCE else outer
    token = read_token(content_info.whole)
    _, _, encapsulated, *_, signers = inside(inside(inside(content_info)[1])[0])
    octets = inside(inside(encapsulated)[1])[0].content
    info = inside(der.read(der.from_ber(octets), der.SEQUENCE))
    accuracy = sum(int.from_bytes(part.content, "big") * ACCURACY_UNITS[part.tag]
                   for item in info[5:6] if item.tag == der.SEQUENCE for part in inside(item))
    made = Moment(token.time - accuracy, token.time + max(accuracy, token.resolution))
    return Claim(token, made, inside(inside(signers)[0])[1], info[4].content[12:14] == b"60", hashlib.sha256(octets).digest())


def moment_of(claim: Claim, audits: list[Audit]) -> Moment:
    def month(audit: Audit) -> str:
        return utc_label(audit.earliest // SECOND - audit.record["taiMinusUtc"])[:7]

    own = utc_label(claim.token.time // SECOND - claim.is_leap_second)[:7]
    audits = sorted(audits, key=lambda audit: audit.earliest)
    earlier, later = last(one for one in audits if month(one) <= own), next((one for one in audits if month(one) > own), None)
    offsets = [earlier.record["taiMinusUtc"] if earlier else TAI_MINUS_UTC]
    if earlier and month(earlier) < own:
        offsets.append(later.record["taiMinusUtc"] if later else offsets[0] + (earlier.record["leap"] != "none"))
    return Moment(claim.made.earliest + min(offsets) * SECOND, claim.made.latest + max(offsets) * SECOND)


def changes_during(evidence: Evidence, moment: Moment) -> Changes:
    _, before, after, _ = audits_around(evidence.audits, moment)
    standings = evidence.standings
    of_audit = next((one for one in standings if before and one.leaf == before.leaf), None)
    at_start = last(one for one in standings if one.fields["time"] <= moment.earliest)
    first = at_start or of_audit or next((one for one in standings if one.fields["time"] < moment.latest), None)
    if first is None:
        return Changes([], False, False, set())
    end = next((one for one in standings if one.leaf > first.leaf
                and (one.fields["time"] >= moment.latest or (after and one.leaf == after.leaf))), None)
    during = [one.fields for one in standings if first.leaf <= one.leaf and (end is None or one.leaf < end.leaf)]
    chain = during + ([end.fields] if end else [])
    gap = any(new.get("changes", 0) - new.get("changed", False) != old.get("changes", 0)
              or ("changes" not in old and new.get("units") != old.get("units")) for old, new in zip(chain, chain[1:]))
    dated = "changes" in first.fields
    return Changes(during if dated or not of_audit else [of_audit.fields], bool(at_start and end) and not gap, gap and dated,
                   {device for fields in (chain if gap else during) for device in fields.get("group", [])})


def signing_key(claim: Claim, evidence: Evidence) -> bytes | None:
    unit = claim.unit_among(sum(evidence.units.values(), []) + readable_certificates(claim.token.certificates))
    return unit and unit.key


def lists_with_key(key: bytes | None, evidence: Evidence, changes: Changes) -> list[bool]:
    """For each record that counts during the moment, whether its units have the key."""
    return [any(unit.key == key for unit in without_issuers(evidence.units.get(fields.get("units"), []))) for fields in changes.during]


def judge_signer(claim: Claim, evidence: Evidence, changes: Changes, moment: Moment) -> str:
    hashes = list(dict.fromkeys(fields.get("units") for fields in changes.during))
    lists = [evidence.units.get(one, []) for one in hashes]
    named = [one for one in sum(lists, []) + readable_certificates(claim.token.certificates) if claim.names(one)]
    if named and not claim.unit_among(named):
        return ALTERED if _is_judged(named[0].key) else NOT_SHOWN
    if audits_around(evidence.audits, moment).before is None or any(one and one not in evidence.units for one in hashes):
        return NOT_SHOWN
    units = [claim.unit_among(without_issuers(certificates)) for certificates in lists]
    unit = last(filter(None, units))
    if unit is None:
        return NO if changes.proven and any(hashes) else NOT_SHOWN
    if claim.names(unit) and (claim.made.earliest // SECOND > unit.not_after or (claim.made.latest - 1) // SECOND < unit.not_before):
        return NO
    return YES if all(one and claim.is_within(one) for one in units) else NOT_SHOWN


def _is_judged(spki: bytes) -> bool:
    try:
        if keys.is_ml_dsa(spki):
            return True
        key = keys.read_key(spki)
    except ValueError:
        return False
    return not isinstance(key, keys.RsaKey) or 2048 <= key.modulus.bit_length() <= 16384


def without_issuers(chain: list[Certificate]) -> list[Certificate]:
    return [one for one in chain if not any(other.issuer == one.subject != other.subject for other in chain)]
