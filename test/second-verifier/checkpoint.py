"""Checkpoints: signed notes about the log's size and root, and when one counts as published."""

import base64
import binascii
import re
from hashlib import sha256
from typing import NamedTuple

import ed25519
from errors import Refused
from membership import Membership

PLAIN, TIME_STAMPED = b"\1", b"\4"  # kinds of signature in key ids
NOTE = re.compile("([^\0-\x09\x0b-\x1f]*?\n)\n([^\0-\x09\x0b-\x1f]+)\n")  # text and lines; no controls but newlines
SIGNATURE_LINE = re.compile(r"— ([^\s+]+) (\S+)")
TEXT = re.compile(r"([^\n]+)\n(0|[1-9][0-9]{0,15})\n([^\n]{44})\n(members [^\n]+\n)?")


class Checkpoint(NamedTuple):
    text: bytes
    size: int
    root: bytes
    membership: str  # the fourth line, empty if the members have never changed
    signatures: list[tuple[str, bytes, bytes]]  # name, key id, signature field


class Lines(NamedTuple):
    """Who of a membership's voters has signed a checkpoint, and when."""
    plain: set[str]
    stamps: dict[str, int]  # POSIX seconds


def read_checkpoint(note: bytes, cluster: str) -> Checkpoint:
    try:
        text, lines = NOTE.fullmatch(note.decode("utf-8")).groups()
        origin, size, root, membership = TEXT.fullmatch(text).groups()
        root = _decode_base64(root)
        signatures = [_read_signature(line) for line in lines.split("\n")]
        if int(size) >= 2**53 or len(signatures) > 64:
            raise ValueError("a size beyond 2^53, or too many lines")
    except (AttributeError, ValueError):  # AttributeError: no match
        raise Refused("CHECKPOINT_MALFORMED", "the checkpoint has another form") from None
    if origin != f"{cluster}/log":
        raise Refused("OTHER_LOG", f"the checkpoint is of the log {origin}")
    return Checkpoint(text.encode(), int(size), root, membership or "", signatures)


def require_published(checkpoint: Checkpoint, membership: Membership, measured_by: str | None = None,
                      one_stamp: bool = False) -> Lines:
    """Checks the lines of the checkpoint by the rules of one membership."""
    lines = _read_lines(checkpoint, membership)
    if len(lines.plain) < membership.quorum:
        raise Refused("BELOW_QUORUM", f"{len(lines.plain)} of {membership.quorum} nodes signed the checkpoint")
    if len({voter["site"] for voter in membership.voters() if voter["id"] in lines.plain}) < membership.distinct_sites:
        raise Refused("BELOW_SITES", "the nodes that signed the checkpoint stand at too few sites")
    # Whoever measured, another node must have stamped the checkpoint. A survivor of a recovery is
    # alone and can attest only itself.
    needed = 1 if measured_by or one_stamp else min(2, len(membership.voters()))
    if len(lines.stamps.keys() - {measured_by}) < needed:
        raise Refused("NO_INDEPENDENT_TIME", "no other node has time-stamped the checkpoint")
    return lines


def _read_lines(checkpoint: Checkpoint, membership: Membership) -> Lines:
    lines = Lines(set(), {})
    origin = f"{membership.cluster}/log"
    for name, key_id, signature in checkpoint.signatures:
        for voter in membership.voters():
            node, key = voter["id"], voter["logKey"]
            if (name, key_id) == (origin, _key_id(origin, PLAIN, key)):
                _require_signature(key, checkpoint.text, signature)
                lines.plain.add(node)
            elif (name, key_id) == (f"{origin}/{node}", _key_id(name, TIME_STAMPED, key)):
                seconds = int.from_bytes(signature[:8], "big")
                head = f"cosignature/v1\ntime {seconds}\n".encode()
                _require_signature(key, head + checkpoint.text, signature[8:])
                lines.stamps[node] = max(seconds, lines.stamps.get(node, 0))
    return lines


def _key_id(name: str, kind: bytes, key: bytes) -> bytes:
    return sha256(name.encode() + b"\n" + kind + key).digest()[:4]


def _require_signature(key: bytes, text: bytes, signature: bytes) -> None:
    if not ed25519.verify(key, text, signature):
        raise Refused("CHECKPOINT_FORGED", "a line of a known node does not verify")


def _read_signature(line: str) -> tuple[str, bytes, bytes]:
    name, encoded = SIGNATURE_LINE.fullmatch(line).groups()
    field = _decode_base64(encoded)
    if len(field) <= 4:
        raise ValueError("a line without a signature")
    return name, field[:4], field[4:]


def _decode_base64(text: str) -> bytes:
    data = base64.b64decode(text, validate=True)
    if base64.b64encode(data).decode() != text:  # unused bits could be set
        raise binascii.Error("not the one encoding")
    return data
