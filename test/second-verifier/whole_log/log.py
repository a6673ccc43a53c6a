"""Reads the leaves of an archive once, in order, and applies the rules of the other modules to each."""

from contextlib import contextmanager
from hashlib import sha256

import cbor
from checkpoint import Checkpoint
from errors import FAULTS, Malformed, Refused, require
from genesis import Genesis
from whole_log.anchors import Anchors
from whole_log.archive import Archive, Bodies
from whole_log.audits import Audits
from whole_log.cluster import Cluster
from whole_log.orders import Orders
from whole_log.tiles import Tree
from x509 import Certificate

EVERY_RECORD = {"v": int, "type": str, "ret": str, "time": int, "index": int, "node": str, "rnd": bytes}
COPY = "it does not say what the records of the log say"


class Log:
    def __init__(self, archive: Archive, genesis: Genesis, checkpoint: Checkpoint, roots: list[Certificate] | None):
        self.archive, self.genesis, self.checkpoint = archive, genesis, checkpoint
        self.tree, self.bodies = Tree(archive, checkpoint.size, checkpoint.root), Bodies(archive)
        self.cluster, self.orders = Cluster(genesis), Orders(genesis, self.bodies)
        self.audits = Audits(self.cluster, self.bodies)
        self.anchors = roots and Anchors(roots)
        self.registrations = sha256()

    def verify(self, files_only: bool) -> dict:
        """Reports its findings to the archive, and returns the totals."""
        size, is_whole = self.checkpoint.size, True
        for first, leaves in self.tree.bundles():
            is_whole = is_whole and leaves is not None
            for leaf, data in enumerate(leaves or [], first):
                with self._rules_of(leaf):
                    record = _read_record(data)
                    self._check_files(leaf, record)
                    if is_whole and not files_only:
                        self._check_record(leaf, data, record)
        if is_whole:  # otherwise a registration or an erasure may be among the lost records
            self.bodies.report_missing()
            self.archive.expect(f"exports/{size}/registrations", self.registrations.digest(), COPY)
        self._check_earlier_exports()
        totals = {"size": size, "root": self.checkpoint.root.hex()}
        if files_only or not is_whole:
            return totals
        with self._rules_of(size - 1):
            require(self.cluster.membership.line() == self.checkpoint.membership, "the checkpoint states other members")
        totals |= {"certificates": self.audits.certificates, "orders": len(self.orders.given)}
        if self.anchors and self.archive.verdict != "damaged":
            totals["anchors"] = self.anchors.report(self.tree)
        return totals

    @contextmanager
    def _rules_of(self, leaf: int):
        """Turns a broken rule, or a field that is missing or of the wrong type, into a finding about the leaf."""
        try:
            yield
        except FAULTS as error:
            is_explained = isinstance(error, (Refused, Malformed))
            self.archive.report("leafRefused", f"leaf {leaf}", str(error) if is_explained else f"it is malformed ({error!r})")

    def _check_files(self, leaf: int, record: dict) -> None:
        self.bodies.follow(leaf, record)
        if record["type"] in ("registration", "deregistration", "units"):
            self.registrations.update(b"%d\n" % leaf)
        if record["type"] == "anchor":
            self.archive.expect(f"anchors/{leaf}.checkpoint", sha256(record["checkpoint"]).digest(), COPY)
            self.archive.expect(f"anchors/{leaf}.tst", sha256(record["token"]).digest(), COPY)

    def _check_record(self, leaf: int, data: bytes, record: dict) -> None:
        """A part goes on although the one before it found a fault, because later records depend on its state."""
        cluster, order = self.cluster, None
        with self._rules_of(leaf):
            if record["index"] != cluster.index:
                self.audits.require_outcomes(cluster.time)
        with self._rules_of(leaf):
            if leaf > 0:
                cluster.advance(leaf, record)
        with self._rules_of(leaf):
            order = self.orders.take(leaf, record, cluster.policy.get("approvals", {}))
        cluster.take(leaf, record, order)
        self.audits.take(leaf, data, record, order)
        if record["type"] == "anchor":
            checkpoint = cluster.earlier_checkpoint(record["checkpoint"], leaf)
            require((checkpoint.size, checkpoint.root) == (record["size"], self.tree.root_at(checkpoint.size)),
                    "its checkpoint covers other leaves than this log has: the log was rewritten")
            if self.anchors:
                self.anchors.add(leaf, record)

    def _check_earlier_exports(self) -> None:
        for name in filter(str.isdecimal, self.archive.names("exports")):
            path = f"exports/{name}/checkpoint"
            if not self.archive.has(f"exports/{name}/evidence.ers"):
                continue
            earlier = self.archive.published_checkpoint(path, self.genesis)
            if earlier and earlier.size > self.checkpoint.size:
                self.archive.damaged("checkpoint", f"it is older than {path}")
            elif earlier and (earlier.size != int(name) or self.tree.root_at(earlier.size) not in (None, earlier.root)):
                self.archive.damaged(path, "it is not the checkpoint of this log at that size")


def _read_record(data: bytes) -> dict:
    record = cbor.decode(data)
    require(isinstance(record, dict) and all(type(record.get(name)) is kind for name, kind in EVERY_RECORD.items()) and
            record["v"] == 1, "it is not a record")
    return record
