"""Follows the devices and their audits through the log ("Devices", "Measurements" and "Outcomes").

The state is updated before a rule is checked, so that one bad record does not make all later ones look bad.
"""

from dataclasses import dataclass
from functools import reduce
from hashlib import sha256

import cbor
from certificate import read_signed_statement, require_issuance, require_measurement
from errors import require
from receipt import leaf_hash
from tokens import readable_certificates
from whole_log.archive import Bodies
from whole_log.cluster import Cluster
from whole_log.devices import Device, require_readings, require_tokens
from whole_log.judgement import judge, measured_at


@dataclass
class OpenAudit:
    record: dict
    hash: bytes
    is_confirmed: bool = False


class Audits:
    def __init__(self, cluster: Cluster, bodies: Bodies):
        self.cluster, self.bodies = cluster, bodies
        self.devices: dict[str, Device] = {}
        self.open: dict[int, OpenAudit] = {}  # by the leaf of the measurement
        self.certificates = 0

    def take(self, leaf: int, data: bytes, record: dict, order: dict | None) -> None:
        match record["type"]:
            case "registration":
                self._register(record, order)
            case "deregistration":
                require(self.devices.pop(record["device"]).sequence == 0, "the device had been measured")
            case "devicePolicy":
                self._device(record).overrides = record["policy"]
            case "units":
                self._device(record).state["units"] = record.get("details")
            case "credential":
                keys, is_valid = self._device(record).keys, record["change"] in ("added", "restored")
                (keys.add if is_valid else keys.discard)(record["spki"])
                self._count_restriction(record, not is_valid)
            case "stopOrder" | "stopRelease":
                if "extends" not in record:
                    self._device(record).is_stopped = record["type"] == "stopOrder"
                self._count_restriction(record, True)
            case "stopAcknowledgement":
                self._require_acknowledged(record, {"order": record["order"]})
            case "noticeAcknowledgement":
                self._require_acknowledged(record, {"notice": record.get("number", record["notice"])})
            case "measurement":
                self._measure(leaf, data, record)
            case "confirmation":
                self._open_audit(record).is_confirmed = True
            case "voided":
                self._open_audit(record)
                del self.open[record["measurement"]]
            case "certificate":
                self._certify(leaf, record)

    def require_outcomes(self, time: int) -> None:
        """Call it after the last record of a log entry of this time."""
        overdue = [leaf for leaf, audit in self.open.items()
                   if audit.record["time"] + audit.record["policy"]["voidAfter"] <= time]
        for leaf in overdue:
            del self.open[leaf]
        require(not overdue, f"the audits at the leaves {overdue} have no outcome, and their deadline has passed")

    def _device(self, record: dict) -> Device:
        require(record["device"] in self.devices, "the device is not registered")
        return self.devices[record["device"]]

    def _register(self, record: dict, order: dict | None) -> None:
        require(record["device"] not in self.devices, "the device is registered twice")
        by_token = "method" in record
        self.devices[record["device"]] = Device(
            record["subscriber"], record["policy"], set() if by_token else {record["spki"]}, by_token)
        require(order is None or record["device"] == "d-" + sha256(b"taa command v1\0" + order["nonce"]).hexdigest()[:16],
                "the device's id does not follow from its order")

    def _count_restriction(self, record: dict, counts: bool) -> None:
        state, number = self._device(record).state, None
        if counts and self.cluster.version >= 6:
            number = state["restrictions"] = state["restrictions"] + 1
        require(record.get("restriction") == number, "its number as a restriction does not follow from the log")

    def _require_acknowledged(self, record: dict, fields: dict) -> None:
        self._device(record).require_signed(self.cluster.genesis.cluster, record["statement"], record["signature"], fields)

    def _measure(self, leaf: int, data: bytes, record: dict) -> None:
        cluster, device, verdict = self.cluster, self._device(record), record["judgement"]["verdict"]
        previous, state = device.sequence, dict(device.state)
        has_wrong_signer = record.get("tokenAudit", {}).get("failure") == "TSA_WRONG_SIGNER"
        is_overtaken = device.by_token and record["request"] != previous
        device.sequence = record["sequence"]
        if verdict == "pass":
            self.open[leaf] = OpenAudit(record, leaf_hash(data))
        if verdict == "fail" and cluster.version >= 6:
            device.state["lastFailure"] = record["sequence"]
        if has_wrong_signer:
            device.state["lastWrongSigner"] = record["sequence"]
        self._count_restriction(record, is_overtaken)

        require(record["sequence"] == max(previous + 1, cluster.first_audit), f"the audit follows number {previous}")
        require((record["policy"], record["policyVersion"]) == (device.audit_policy(cluster.policy), cluster.policy["version"]),
                "its policy is not the one in force")
        for name in ("restrictions", "lastFailure", "units", "lastWrongSigner"):
            require(cluster.version < 6 or record.get(name) == state.get(name), f"its {name} does not follow from the log")
        require(("tokenAudit" in record) == device.by_token, "the device is audited by another method")
        if device.by_token:
            require(not is_overtaken or verdict == "fail" or has_wrong_signer, "another audit had overtaken it")
            self._require_unit(record)
            require_tokens(cluster.genesis.cluster, record)
            cluster.require_recent(cluster.earlier_checkpoint(record["tokenAudit"]["checkpoint"], leaf))
        else:
            require_readings(cluster.genesis.cluster, device, record)
        for name, value in judge(record, cluster.policy["taaStop"], device.is_stopped).items():
            require(record["judgement"][name] == value, f"the {name} of its judgement does not follow from the samples")

    def _require_unit(self, record: dict) -> None:
        if not record["samples"]:
            return
        key, units = record["tokenAudit"]["unitKey"], self.bodies.read(record["units"])
        require(key not in self.cluster.compromised, "the unit's key had been reported as compromised")
        require(units is None or any(unit.key == key for unit in readable_certificates(cbor.decode(units)["certificates"])),
                "the tokens are not signed by a unit of the device")

    def _open_audit(self, record: dict) -> OpenAudit:
        audit = self.open.get(record["measurement"])
        require(audit and all(record[name] == audit.record[name] for name in ("device", "sequence")),
                "it names no passed audit that is still open")
        return audit

    def _certify(self, leaf: int, record: dict) -> None:
        audit = self._open_audit(record)
        del self.open[record["measurement"]]
        require(audit.is_confirmed, "the clock that measured was not confirmed")
        statement, signer = read_signed_statement(self.cluster.genesis, record["der"])
        require_measurement(statement, record["measurement"], audit.hash, audit.record)
        require_issuance(statement, record["der"], leaf, record)
        member = self.cluster.issuer(record["node"], signer)
        measurement, policy = audit.record, audit.record["policy"]
        earliest, latest = measured_at(measurement)
        midpoint = (earliest + latest) // 2
        expected = {
            "measuredAt.earliest": earliest, "measuredAt.latest": latest,
            "measuredAt.taiMinusUtc": measurement["taiMinusUtc"],
            "validity.from.tai": midpoint, "validity.to.tai": midpoint + policy["certificateLife"],
            "limits.offset": policy["limit"], "limits.delay": policy["maxDelay"], "lease": policy["lease"],
            "policy.version": measurement["policyVersion"],
            "auditor.site": member["site"], "audited.subscriber": self._device(record).subscriber,
        }
        for path, value in expected.items():
            require(reduce(dict.get, path.split("."), statement) == value, f"the certificate states another {path}")
        self.certificates += 1
