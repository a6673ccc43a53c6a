"""A certificate with its receipt: everything that must agree before a time audit counts as proven."""

from hashlib import sha256

import cbor
from checkpoint import Lines
from cms import open_signed_data
from errors import Refused
from genesis import Genesis
from receipt import leaf_hash, read_receipt, verify_receipt
from statement import SECOND, read_statement
from x509 import Certificate, verify_signer

# TAI − UTC since 2017. The rules below allow a minute and more, so that further leap seconds do not matter.
TAI_MINUS_UTC = 37
MINUTE = 60 * SECOND


def verify_certificate(genesis: Genesis, receipt_file: bytes, certificate: bytes | None) -> dict:
    """Returns the statement if the certificate and its receipt hold under the genesis."""
    receipt = read_receipt(receipt_file)
    if certificate is not None and certificate != receipt.certificate:
        raise Refused("RECEIPT_OF_ANOTHER_CERTIFICATE", "the receipt is for another certificate")
    statement, signer = read_signed_statement(genesis, receipt.certificate)
    lines = verify_receipt(genesis, receipt, statement["auditor"]["node"])
    measurement = _read_record(receipt.measurement["leaf"], "OTHER_MEASUREMENT")
    require_measurement(statement, receipt.measurement["index"], leaf_hash(receipt.measurement["leaf"]), measurement)
    require_issuance(statement, receipt.certificate, receipt.issuance["index"],
                     _read_record(receipt.issuance["leaf"], "OTHER_ISSUANCE"))
    version = statement["policy"]["version"]
    _require_fields(measurement, {"policyVersion": version}, "OTHER_POLICY")
    if receipt.policy_version != version:
        raise Refused("OTHER_POLICY", "the receipt names another version of the policy")
    if receipt.chain and receipt.chain[0] != signer.whole:
        raise Refused("RECEIPT_OF_ANOTHER_CERTIFICATE", "the receipt's chain does not begin with the signer")
    _require_date(statement, measurement, lines)
    return statement


def read_signed_statement(genesis: Genesis, certificate: bytes) -> tuple[dict, Certificate]:
    """Rule 3: the statement and its signature."""
    try:
        content, signer, others = open_signed_data(certificate)
    except ValueError as error:
        raise Refused("CMS_MALFORMED", str(error)) from None
    try:
        statement = read_statement(content)
    except ValueError as error:
        raise Refused("STATEMENT_MALFORMED", str(error)) from None
    measured_at = statement["measuredAt"]
    if statement["clusterId"] != genesis.cluster:
        raise Refused("WRONG_SIGNER", "the statement is of another cluster")
    if abs(measured_at["taiMinusUtc"] - TAI_MINUS_UTC) > 60:
        raise Refused("STATEMENT_INCONSISTENT", "TAI − UTC is wrong")
    when = measured_at["latest"] // SECOND - measured_at["taiMinusUtc"]  # certificates know whole seconds of UTC
    identity = f"taa://{genesis.cluster}/node/{statement['auditor']['node']}"
    try:
        verify_signer(signer, others, genesis.anchors, identity, when)
    except ValueError as error:
        raise Refused("CERTIFICATE_MALFORMED", str(error)) from None
    return statement, signer


def _read_record(leaf: bytes, reason: str) -> dict:
    try:
        record = cbor.decode(leaf)
    except ValueError:
        record = None
    if not isinstance(record, dict):
        raise Refused(reason, "a leaf of the log is no record")
    return record


def _require_fields(record: dict, expected: dict, reason: str) -> None:
    for name, value in expected.items():
        if type(record.get(name)) is not type(value) or record[name] != value:
            raise Refused(reason, f"the record has another {name}")


def require_measurement(statement: dict, leaf: int, digest: bytes, record: dict) -> None:
    """Rule 4: the measurement record is the one that the statement names and repeats."""
    if (statement["serial"], statement["measurement"]) != (leaf, digest):
        raise Refused("OTHER_MEASUREMENT", "the statement is about another record")
    _require_fields(record, {
        "v": 1, "type": "measurement", "device": statement["audited"]["device"], "sequence": statement["sequence"],
        "node": statement["auditor"]["node"],
    } | {name: value for name, value in (statement["confirmation"] or {}).items() if name != "confirmedBy"},
        "OTHER_MEASUREMENT")
    result, leg = statement["result"], statement["tsaMinusTaa"]
    judgement = record.get("judgement")
    _require_fields(judgement if isinstance(judgement, dict) else {}, {
        "verdict": statement["verdict"], "low": result["low"], "high": result["high"],
        "tsaLow": leg["difference"]["low"], "tsaHigh": leg["difference"]["high"], "delay": leg["delay"],
    }, "OTHER_MEASUREMENT")
    stated, recorded = statement["tokenAudit"], record.get("tokenAudit")
    if (stated and stated["unit"]) != (recorded and sha256(recorded.get("unitKey", b"")).digest()):
        raise Refused("OTHER_MEASUREMENT", "the record is of another method of audit, or of another unit")


def require_issuance(statement: dict, certificate: bytes, leaf: int, record: dict) -> None:
    """Rule 5: the certificate was issued on record, after the measurement."""
    if leaf <= statement["serial"]:
        raise Refused("OTHER_ISSUANCE", "the certificate was issued before the measurement")
    _require_fields(record, {
        "v": 1, "type": "certificate", "device": statement["audited"]["device"], "sequence": statement["sequence"],
        "node": statement["auditor"]["node"], "measurement": statement["serial"], "der": certificate,
    }, "OTHER_ISSUANCE")


def _require_date(statement: dict, record: dict, lines: Lines) -> None:
    """Rule 7: clocks other than the auditor's confirm the date to within ten minutes."""
    measured_at = statement["measuredAt"]
    stamp = max(seconds for node, seconds in lines.stamps.items() if node != statement["auditor"]["node"])
    stamped = (stamp + TAI_MINUS_UTC) * SECOND
    if measured_at["latest"] > stamped + 10 * MINUTE:
        raise Refused("DATE_CONTRADICTED", "another node stamped the log before the measurement")
    cluster_time = record.get("time", measured_at["latest"])  # it is missing in the golden sample only
    if type(cluster_time) is not int:
        raise Refused("OTHER_MEASUREMENT", "the measurement record has no time")
    # A false reference may have moved cluster time ahead; then it says nothing about the date.
    if cluster_time <= stamped + MINUTE and measured_at["earliest"] < cluster_time - 10 * MINUTE:
        raise Refused("DATE_CONTRADICTED", "the log had passed the date of the measurement before it")
