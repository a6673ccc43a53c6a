"""Each passed measurement ends in time, with its certificate or as voided (whole-log.md, "Outcomes")."""

from dataclasses import dataclass

from certificate import read_signed_statement, require_issuance, require_measurement
from errors import require
from receipt import leaf_hash
from whole_log.cluster import Cluster
from whole_log.devices import Devices
from whole_log.judgement import measured_at
from whole_log.leaf import Leaf, Map


@dataclass
class OpenAudit:
    measurement: Leaf
    deadline: int
    confirmed: bool = False


class Outcomes:
    def __init__(self, cluster: Cluster, devices: Devices):
        self.cluster, self.devices = cluster, devices
        self.open: dict[int, OpenAudit] = {}  # by the leaf of the measurement

    def take_overdue(self, time: int) -> list[int]:
        """The leaves of the measurements that a log entry of this time should have voided."""
        overdue = [position for position, audit in self.open.items() if audit.deadline <= time]
        for position in overdue:
            del self.open[position]
        return overdue

    def follow(self, leaf: Leaf) -> None:
        record = leaf.record
        if leaf.type == "measurement" and record["judgement"]["verdict"] == "pass":
            self.open[leaf.position] = OpenAudit(leaf, record["time"] + record["policy"]["voidAfter"])
        if leaf.type not in ("confirmation", "certificate", "voided"):
            return
        audit = self.open.get(record["measurement"])
        require(audit and all(record[name] == audit.measurement.record[name] for name in ("device", "sequence")),
                "it names no passed audit that is still open")
        if leaf.type == "confirmation":
            audit.confirmed = True
        else:
            del self.open[record["measurement"]]
        if leaf.type == "certificate":
            self._require_certificate(leaf, audit.measurement)
            require(audit.confirmed, "the certificate was issued without a confirmation")

    def _require_certificate(self, leaf: Leaf, measurement: Leaf) -> None:
        certificate = leaf.record["der"]
        statement, signer = read_signed_statement(self.cluster.with_trusted_roots(), certificate)
        require_measurement(statement, measurement.position, leaf_hash(measurement.data), measurement.record)
        require_issuance(statement, certificate, leaf.position, leaf.record)
        member = self.cluster.member(statement["auditor"]["node"])
        require(signer.whole == self.cluster.renewed_issuers.get(member["id"], member["issuingCertificate"]),
                "the certificate is not signed under the member's present issuing certificate")
        require(signer.key not in self.cluster.compromised_keys, "the issuing key was reported as compromised")
        self._require_values(statement, measurement.record, member["site"])

    def _require_values(self, statement: Map, record: Map, site: str) -> None:
        policy = record["policy"]
        earliest, latest = measured_at(record)
        midpoint = (earliest + latest) // 2
        expected = {
            "measuredAt.earliest": earliest, "measuredAt.latest": latest, "measuredAt.taiMinusUtc": record["taiMinusUtc"],
            "validity.from.tai": midpoint, "validity.to.tai": midpoint + policy["certificateLife"],
            "limits.offset": policy["limit"], "limits.delay": policy["maxDelay"], "lease": policy["lease"],
            "policy.version": record["policyVersion"],
            "auditor.site": site, "audited.subscriber": self.devices.of(record).subscriber,
        }
        for path, value in expected.items():
            found = statement
            for name in path.split("."):
                found = found[name]
            require(found == value, f"{path} of the certificate does not follow from the records")
