"""Outside time-stamps on checkpoints, and since when they prove each leaf to exist (whole-log.md, "Anchors")."""

from typing import NamedTuple

from certificate import TAI_MINUS_UTC
from errors import FAULTS, require
from statement import SECOND
from tokens import LATE_AFTER_S, certified_time, utc_label
from whole_log.cluster import Cluster
from whole_log.leaf import Leaf, Map, read_leaf
from whole_log.tiles import Tree
from x509 import Certificate


class Anchor(NamedTuple):
    time: int  # genTime in POSIX seconds
    position: int
    size: int


class Anchors:
    def __init__(self, cluster: Cluster, tree: Tree, roots: list[Certificate] | None):
        self.cluster, self.tree, self.roots = cluster, tree, roots
        self.counting: list[Anchor] = []
        self.unverified: list[int] = []  # the leaves of the anchors that do not count

    def follow(self, leaf: Leaf) -> None:
        if leaf.type != "anchor":
            return
        record = leaf.record
        checkpoint = self.cluster.checkpoint_in(leaf, record["checkpoint"])
        require(checkpoint.size == record["size"] and checkpoint.root == self.tree.root_at(checkpoint.size),
                "the anchored checkpoint is not one of this log: the log was rewritten")
        time = certified_time(record["token"], record["checkpoint"], self.roots) if self.roots else None
        if time is None:
            self.unverified.append(leaf.position)
        else:
            self.counting.append(Anchor(time, leaf.position, checkpoint.size))

    def coverage(self) -> list[Map]:
        """The anchors that are the earliest for some leaves."""
        found, covered = [], 0
        for anchor in sorted(self.counting):
            if anchor.size > covered:
                first = self._first_time(covered, anchor.size)
                late = first is not None and anchor.time - (first // SECOND - TAI_MINUS_UTC) > LATE_AFTER_S
                found.append({"firstLeaf": covered, "lastLeaf": anchor.size - 1, "leafIndex": anchor.position,
                              "time": utc_label(anchor.time), "late": late})
                covered = anchor.size
        return found

    def _first_time(self, start: int, end: int) -> int | None:
        """The first `time` in a range of leaves that is not 0. Reading them again saves remembering every time."""
        for first, leaves in self.tree.bundles(start):
            for position, data in enumerate(leaves or [], first):
                if position >= end:
                    return None
                try:
                    if position >= start and (time := read_leaf(position, data).record["time"]):
                        return time
                except FAULTS:
                    pass  # the leaf has its finding already
        return None
