"""The genesis: the one file that a verifier trusts, after it has been checked."""

import re
from hashlib import sha256
from typing import NamedTuple

import cbor
import ed25519
import keys
from errors import Refused
from x509 import Certificate, read_certificate, verify_signer

SECOND = 10**9
LABEL = "[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?"
CLUSTER_ID = re.compile(rf"(?=.{{1,253}}\Z){LABEL}(\.{LABEL})*")
NAME = re.compile("[a-z0-9]([a-z0-9._-]{0,62}[a-z0-9])?")
PEOPLE = ("admin", "operator", "security-officer", "auditor")
FILE = {"v": int, "document": bytes, "signatures": list}
DOCUMENT = {"v": int, "clusterId": str, "lab": bool, "createdAt": int, "taiMinusUtc": int, "members": list,
            "administrators": list, "trustAnchors": list, "policy": dict, "trust": dict}
MEMBER = {"id": str, "site": str, "kind": str, "issuingKey": bytes, "issuingCertificate": bytes, "logKey": bytes,
          "tlsIdentity": str}


class Genesis(NamedTuple):
    cluster: str
    created: int  # POSIX seconds
    members: list[dict]
    people: dict[str, dict]  # by name: role, spki
    anchors: list[Certificate]
    quorum: int
    distinct_sites: int
    hash: bytes


def read_genesis(data: bytes) -> Genesis:
    """Reads and verifies the file; whatever is wrong with it is a ValueError."""
    file = cbor.record(cbor.decode(data), FILE)
    document = cbor.record(cbor.decode(file["document"]), DOCUMENT, {"stateMachineVersion": int})
    _require(file["v"] == 1 and document["v"] == 1, "another version")
    _require(CLUSTER_ID.fullmatch(document["clusterId"]), "no cluster id")
    trust = cbor.record(document["trust"], {"quorum": int, "distinctSites": int})
    genesis = Genesis(
        document["clusterId"], (document["createdAt"] - document["taiMinusUtc"] * SECOND) // SECOND,
        [cbor.record(member, MEMBER) for member in document["members"]], _read_people(document["administrators"]),
        [read_certificate(anchor) for anchor in document["trustAnchors"]], trust["quorum"], trust["distinctSites"],
        sha256(file["document"]).digest())
    _require_signatures(genesis, file)
    _require_trust_policy(genesis)
    for member in genesis.members:
        require_member(genesis.cluster, member, kinds=("full", "witness"))
        certificate = read_certificate(member["issuingCertificate"])
        _require(certificate.key == member["issuingKey"], "a member's certificate is for another key")
        verify_signer(certificate, [], genesis.anchors, member["tlsIdentity"], genesis.created)
    return genesis


def require_member(cluster: str, member: dict, kinds: tuple[str, ...]) -> None:
    """Checks what can be said of one member alone, of the genesis or of a later order."""
    _require(NAME.fullmatch(member["id"]) and NAME.fullmatch(member["site"]), "a member's name or site is wrong")
    _require(member["tlsIdentity"] == f"taa://{cluster}/node/{member['id']}", "a member has another identity")
    _require(member["kind"] in kinds, "a member is of another kind")
    _require(ed25519.sound_key(member["logKey"]), "a log key is not sound")


def _require_signatures(genesis: Genesis, file: dict) -> None:
    roles = set()
    for item in file["signatures"]:
        signature = cbor.record(item, {"name": str, "signature": bytes})
        person = genesis.people.get(signature["name"])
        _require(person is not None, "signed by somebody unknown")
        _require(keys.verify(person["spki"], keys.own_algorithm(person["spki"]),
                             b"taa genesis v1\0" + file["document"], signature["signature"]), "a signature is wrong")
        roles.add(person["role"])
    _require("admin" in roles, "no administrator has signed")


def _require_trust_policy(genesis: Genesis) -> None:
    members = genesis.members
    _require(1 <= len(members) <= 16, "no members, or too many")
    for field in ("id", "logKey", "issuingKey"):
        _require(len({member[field] for member in members}) == len(members), f"two members have the same {field}")
    _require(len(members) // 2 < genesis.quorum <= len(members), "the quorum is no majority")
    sites = {member["site"] for member in members}
    _require(1 <= genesis.distinct_sites <= min(len(sites), genesis.quorum), "an impossible number of sites")


def _read_people(administrators: list) -> dict[str, dict]:
    people = {}
    for item in administrators:
        person = cbor.record(item, {"name": str, "role": str, "spki": bytes})
        require_person(person)
        people[person["name"]] = person
    _require(len({person["spki"] for person in people.values()}) == len(administrators), "a person or a key twice")
    return people


def require_person(person: dict) -> None:
    keys.read_key(person["spki"])  # raises if it is none
    _require(NAME.fullmatch(person["name"]) and person["role"] in PEOPLE, "no name of a person, or no known role")


def _require(holds: object, complaint: str) -> None:
    if not holds:
        raise Refused("GENESIS_INVALID", complaint)
