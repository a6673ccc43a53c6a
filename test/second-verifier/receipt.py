"""The receipt bundle: proves that the records behind a certificate are in the published log."""

from hashlib import sha256
from typing import NamedTuple

import cbor
from checkpoint import Lines, read_checkpoint
from errors import Refused
from genesis import Genesis
from membership_chain import MembershipChain

MAX_SIZE = 2**20
MAX_LEAF = 65535
RECEIPT = {"v": int, "issuance": dict, "measurement": dict, "checkpoint": bytes, "certificate": bytes, "chain": list,
           "policyVersion": int}
ENTRY = {"leaf": bytes, "index": int, "path": list}


class Receipt(NamedTuple):
    issuance: dict
    measurement: dict
    checkpoint: bytes
    certificate: bytes
    chain: list[bytes]
    policy_version: int
    members: list | None


def read_receipt(data: bytes) -> Receipt:
    try:
        if len(data) > MAX_SIZE:
            raise ValueError("a receipt of more than 1 MiB")
        fields = cbor.record(cbor.decode(data), RECEIPT, {"members": list})
        if fields["v"] != 1:
            raise ValueError("a receipt of another version")
        for entry in (fields["issuance"], fields["measurement"]):
            cbor.record(entry, ENTRY)
            if not all(isinstance(item, bytes) and len(item) == 32 for item in entry["path"]):
                raise ValueError("an audit path is not a list of hashes")
        if not all(isinstance(item, bytes) for item in fields["chain"]):
            raise ValueError("the chain is not a list of certificates")
    except ValueError as error:
        raise Refused("RECEIPT_UNREADABLE", str(error)) from None
    return Receipt(fields["issuance"], fields["measurement"], fields["checkpoint"], fields["certificate"],
                   fields["chain"], fields["policyVersion"], fields.get("members"))


def verify_receipt(genesis: Genesis, receipt: Receipt, measured_by: str) -> Lines:
    """Checks that both records are in a published checkpoint; returns whose lines it carries."""
    chain = MembershipChain(genesis)
    if receipt.members is not None:
        try:
            chain.follow(receipt.members)
        except ValueError as error:
            raise Refused("MEMBERS_NOT_PROVEN", str(error)) from None
        except Refused as error:  # a checkpoint or certificate within the chain
            raise Refused("MEMBERS_NOT_PROVEN", f"{error} ({error.reason})") from None
    checkpoint = read_checkpoint(receipt.checkpoint, genesis.cluster)
    lines = chain.require_published(checkpoint, measured_by)
    for entry in (receipt.measurement, receipt.issuance):
        if len(entry["leaf"]) > MAX_LEAF or root_from_path(entry, checkpoint.size) != checkpoint.root:
            raise Refused("NOT_IN_LOG", f"record {entry['index']} is not proven to be in the log")
    return lines


def verify_records(genesis: Genesis, fields: dict, entries: list[dict]) -> tuple[Lines, list[int]]:
    """Checks that records are under the `checkpoint` of a file; returns its lines, and `lastIndex` of each recovery before it."""
    chain = MembershipChain(genesis)
    if "members" in fields:
        chain.follow(fields["members"])
    checkpoint = read_checkpoint(fields["checkpoint"], genesis.cluster)
    lines = chain.require_published(checkpoint)
    for entry in entries:
        if len(entry["leaf"]) > MAX_LEAF or root_from_path(entry, checkpoint.size) != checkpoint.root:
            raise Refused("NOT_IN_LOG", f"record {entry['index']} is not proven to be in the log")
    return lines, chain.recoveries


def leaf_hash(leaf: bytes) -> bytes:
    return sha256(b"\0" + leaf).digest()


def root_from_path(entry: dict, size: int) -> bytes | None:
    """The root of a tree of `size` leaves to which an audit path leads (RFC 9162 §2.1.3.2)."""
    position, last, current = entry["index"], size - 1, leaf_hash(entry["leaf"])
    if not 0 <= position <= last:
        return None
    for sibling in entry["path"]:
        if last == 0:
            return None  # the path is too long
        if position & 1 or position == last:
            current = sha256(b"\1" + sibling + current).digest()
            while not position & 1 and position:  # levels at which this node has no sibling
                position, last = position >> 1, last >> 1
        else:
            current = sha256(b"\1" + current + sibling).digest()
        position, last = position >> 1, last >> 1
    return current if last == 0 else None
