"""The anchors file: since when the audits of an answer have existed (docs/reference/formats.md, "The anchors file")."""

from typing import NamedTuple

import cbor
from bracket import Audit
from certificate import TAI_MINUS_UTC
from checkpoint import Checkpoint, read_checkpoint
from errors import Malformed
from receipt import root_from_path
from statement import SECOND
from tokens import LATE_AFTER_S, certified_time, utc_label
from x509 import Certificate

EARLY_BY_S = 3_600


class Anchor(NamedTuple):
    time: int  # POSIX seconds
    checkpoint: Checkpoint
    proofs: list[dict]


def read_anchors(data: bytes, cluster: str, roots: list[Certificate]) -> list[Anchor]:
    """The anchors whose tokens the roots certify, earliest first."""
    fields = cbor.record(cbor.decode(data), {"v": int, "type": str, "anchors": list})
    if (fields["v"], fields["type"]) != (1, "anchors") or len(fields["anchors"]) > 24:
        raise Malformed("no anchors file of this version")
    anchors = []
    for item in fields["anchors"]:
        cbor.record(item, {"checkpoint": bytes, "token": bytes, "proofs": list})
        proofs = [cbor.record(proof, {"index": int, "path": list}) for proof in item["proofs"]]
        if len(proofs) > 3 or not all(isinstance(step, bytes) for proof in proofs for step in proof["path"]):
            raise Malformed("an anchor with too many proofs, or with a path that is not a list of hashes")
        time = certified_time(item["token"], item["checkpoint"], roots)
        if time is not None:
            anchors.append(Anchor(time, read_checkpoint(item["checkpoint"], cluster), proofs))
    return sorted(anchors, key=lambda anchor: anchor.time)


def earliest_anchor(audit: Audit, anchors: list[Anchor]) -> dict:
    """Its `time` is None if no anchor covers the audit."""
    time = next((anchor.time for anchor in anchors if _covers(anchor, audit.issuance)), None)
    if time is None:
        return {"sequence": audit.sequence, "time": None}
    delay = time - (audit.latest // SECOND - TAI_MINUS_UTC)
    return {"sequence": audit.sequence, "time": utc_label(time), "late": delay > LATE_AFTER_S, "early": delay < -EARLY_BY_S}


def _covers(anchor: Anchor, issuance: dict) -> bool:
    return any(root_from_path(issuance | {"path": proof["path"]}, anchor.checkpoint.size) == anchor.checkpoint.root
               for proof in anchor.proofs if proof["index"] == issuance["index"])
