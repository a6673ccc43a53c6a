"""One pass over the whole log, which hands each record to the rules."""

from collections import Counter
from collections.abc import Callable

from checkpoint import Checkpoint
from errors import FAULTS, Malformed, Refused
from genesis import Genesis
from whole_log.anchors import Anchors
from whole_log.archive import Archive
from whole_log.bodies import Bodies
from whole_log.closing import Closing
from whole_log.cluster import Cluster
from whole_log.devices import Devices
from whole_log.exports import Exports
from whole_log.leaf import Leaf, Map, read_leaf
from whole_log.measurements import Measurements
from whole_log.orders import Orders
from whole_log.outcomes import Outcomes
from whole_log.people import People
from whole_log.tiles import Tree
from whole_log.token_log import TokenLog
from x509 import Certificate

MAX_REFUSED_LEAVES = 1000  # so that the findings of a badly broken log fit in memory
NEWEST_VERSION = 11  # of the state machine
Rule = Callable[[Leaf], None]


class Log:
    def __init__(self, archive: Archive, genesis: Genesis, checkpoint: Checkpoint, roots: list[Certificate] | None):
        self.archive, self.checkpoint = archive, checkpoint
        self.tree = Tree(archive, checkpoint)
        self.bodies, self.exports = Bodies(archive), Exports(archive, self.tree)
        self.cluster = cluster = Cluster(genesis)
        people, devices = People(genesis), Devices(cluster)
        self.orders = Orders(cluster, people, self.bodies)
        self.outcomes, self.anchors = Outcomes(cluster, devices), Anchors(cluster, self.tree, roots)
        self.closing = Closing()
        self.file_rules: list[Rule] = [self.bodies.follow, self.exports.follow]
        # Orders and measurements are judged by the state before them, so they come before the rules that change it.
        self.record_rules: list[Rule] = [
            self._end_previous_entry, cluster.follow_time, self.orders.follow,
            Measurements(cluster, devices, self.bodies).check, self.outcomes.follow, self.anchors.follow,
            TokenLog(cluster, devices, self.bodies).follow, self.closing.follow, cluster.follow, people.follow, devices.follow]
        self.types: Counter[str] = Counter()
        self.refused = 0
        self.is_too_old = False

    def verify(self, files_only: bool) -> Map:
        """Reports its findings to the archive, and returns the totals."""
        saw_all_records = True
        for first, leaves in self.tree.bundles():
            saw_all_records &= leaves is not None
            rules = self.file_rules + (self.record_rules if saw_all_records and not files_only else [])
            for position, data in enumerate(leaves or [], first):
                self._apply(self.file_rules if self.is_too_old else rules, position, data)
        self.bodies.report_missing(saw_all_records)
        self.exports.check_checkpoints(self.cluster.genesis)
        if saw_all_records:
            self.exports.check_lists()
        totals = {"size": self.checkpoint.size, "root": self.checkpoint.root.hex()}
        return totals | self._finish_records() if saw_all_records and not (files_only or self.is_too_old) else totals

    def _finish_records(self) -> Map:
        self._refuse_overdue_audits()
        if self.cluster.membership.line() != self.checkpoint.membership:
            self._refuse(self.checkpoint.size - 1, "the records do not lead to the membership of the checkpoint")
        totals: Map = {"measurements": self.types["measurement"], "certificates": self.types["certificate"],
                       "orders": len(self.orders.seen)}
        if self.closing.closed:
            totals["closed"] = str(self.closing.closed["at"])
        if self.anchors.roots:
            totals["anchors"] = {"coverage": self.anchors.coverage(), "unverified": self.anchors.unverified}
        return totals

    def _apply(self, rules: list[Rule], position: int, data: bytes) -> None:
        """A broken rule does not keep the record from the others, so that it does not spoil every later record."""
        try:
            leaf = read_leaf(position, data)
        except FAULTS as error:
            self._refuse(position, _explain(error))
            return
        self.types[leaf.type] += 1
        for rule in rules:
            try:
                rule(leaf)
            except FAULTS as error:
                self._refuse(position, _explain(error))
        if leaf.type in ("genesis", "versionRaised") and not self.is_too_old:
            self._stop_at_newer_version(f"leaf {position}")

    def _stop_at_newer_version(self, where: str) -> None:
        """A record that was refused cannot end the checks."""
        version = self.cluster.version
        if where not in self.archive.findings and isinstance(version, int) and version > NEWEST_VERSION:
            self.is_too_old = True
            self.archive.report("programTooOld", where,
                                f"this program is too old for this log, which has state machine version {version} from here on")

    def _end_previous_entry(self, leaf: Leaf) -> None:
        if leaf.record["index"] != self.cluster.index:
            self._refuse_overdue_audits()

    def _refuse_overdue_audits(self) -> None:
        for position in self.outcomes.take_overdue(self.cluster.time):
            self._refuse(position, "the records have no outcome for this passed audit within voidAfter")

    def _refuse(self, position: int, detail: str) -> None:
        if self.refused < MAX_REFUSED_LEAVES and not self.is_too_old:
            self.refused += f"leaf {position}" not in self.archive.findings
            self.archive.report("leafRefused", f"leaf {position}", detail)


def _explain(error: Exception) -> str:
    if isinstance(error, (Refused, Malformed)):
        return str(error)
    return f"the field {error} is missing" if isinstance(error, KeyError) else f"a field has another form: {error}"
