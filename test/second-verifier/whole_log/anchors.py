"""Outside time-stamps on checkpoints: since when each leaf is known to have existed ("Anchors")."""

from collections.abc import Iterator

import cbor
from certificate import TAI_MINUS_UTC
from statement import SECOND
from tokens import LATE_AFTER_S, certified_time, utc_label
from whole_log.tiles import WIDTH, Tree
from x509 import Certificate


class Anchors:
    def __init__(self, roots: list[Certificate]):
        self.roots = roots
        self.counted: list[tuple[int, int, int]] = []  # genTime in POSIX seconds, the leaf, and the checkpoint's size
        self.unverified: list[int] = []

    def add(self, leaf: int, record: dict) -> None:
        seconds = certified_time(record["token"], record["checkpoint"], self.roots)
        if seconds is None:
            self.unverified.append(leaf)
        else:
            self.counted.append((seconds, leaf, record["size"]))

    def report(self, tree: Tree) -> dict:
        """Each range of leaves with the earliest time-stamp that covers it."""
        coverage, first = [], 0
        for seconds, leaf, size in sorted(self.counted):
            if size > first:
                oldest = next(_times(tree, first, size), seconds)
                coverage.append({"firstLeaf": first, "lastLeaf": size - 1, "leafIndex": leaf,
                                 "time": utc_label(seconds), "late": seconds - oldest > LATE_AFTER_S})
                first = size
        return {"coverage": coverage, "unverified": self.unverified}


def _times(tree: Tree, first: int, end: int) -> Iterator[int]:
    """The POSIX seconds of those of the leaves that have a time."""
    for leaf in range(first, end):
        if tai := cbor.decode(tree.bundle(leaf // WIDTH)[leaf % WIDTH])["time"]:
            yield tai // SECOND - TAI_MINUS_UTC
