"""The time-audit statement: reading its DER, and its consistency in itself."""

from datetime import datetime, timedelta

import der
from errors import Malformed, Refused

SECOND = 10**9
INSTANT = LENGTH = range(-2**63, 2**63)
COUNT = range(2**53)
SHORT = "text"
OID = "oid"
CONFIRMATION = der.write_oid("2.25.257672564300882357538667271092805014338.5.1")
BY_TOKEN = der.write_oid("2.25.257672564300882357538667271092805014338.5.2")

# The ASN.1 module as data: a list is a SEQUENCE of named fields, a range an INTEGER, a tuple the
# names of an ENUMERATED. A field whose name ends in "?" is optional.
DIFFERENCE = [("low", LENGTH), ("offset", LENGTH), ("high", LENGTH), ("uncertainty", LENGTH)]
LABELLED_INSTANT = [("tai", INSTANT), ("utc", SHORT)]
STATEMENT = [
    ("version", INSTANT),
    ("clusterId", SHORT),
    ("policy", [("identifier", OID), ("version", COUNT)]),
    ("serial", COUNT),
    ("measurement", bytes),
    ("source", [("identifier?", OID), ("name", SHORT)]),
    ("auditor", [("node", SHORT), ("site", SHORT)]),
    ("audited", [("device", SHORT), ("subscriber", SHORT), ("distinguishedName?", "[0] text")]),
    ("sequence", range(1, 2**53)),
    ("measuredAt", [("earliest", INSTANT), ("latest", INSTANT), ("taiMinusUtc", LENGTH), ("utc", SHORT)]),
    ("result", DIFFERENCE),
    ("tsaMinusTaa", [("difference", DIFFERENCE), ("delay", LENGTH), ("samples", COUNT),
                     ("timescale", ("tai", "utc"))]),
    ("taaMinusUtc", DIFFERENCE),
    ("limits", [("offset", LENGTH), ("delay", LENGTH)]),
    ("verdict", ("pass", "fail", "inconclusive")),
    ("assumptions", [("rhoPpb", COUNT)]),
    ("clock", [("state", ("unsynchronised", "acquiring", "synchronised", "holdover", "outOfTolerance",
                          "disrupted", "quarantined")),
               ("epoch", COUNT),
               ("leap", ("none", "announced", "inProgress", "infoStale", "doubtful")),
               ("unmonitored", bool)]),
    ("validity", [("from", LABELLED_INSTANT), ("to", LABELLED_INSTANT)]),
    ("lease", LENGTH),
    ("extensions?", "extensions"),
]
CLOCK_CONFIRMATION = [("confirmedBy", ("reference", "peers")), ("peers", ("unknown", "agree", "disagree")),
                      ("anomaly", ("none", "suspected", "confirmed"))]
TOKEN_AUDIT = [("method", ("rfc3161",)), ("resolution", LENGTH), ("unit", bytes)]
KNOWN_EXTENSIONS = {CONFIRMATION: ("confirmation", CLOCK_CONFIRMATION), BY_TOKEN: ("tokenAudit", TOKEN_AUDIT)}

TAGS = {SHORT: der.UTF8_STRING, OID: der.OID, "[0] text": 0x80, "extensions": der.context(0),
        bytes: der.OCTET_STRING, bool: der.BOOLEAN, range: der.INTEGER, tuple: der.ENUMERATED, list: der.SEQUENCE}


def read_statement(data: bytes) -> dict:
    """The statement as a dictionary; `confirmation` and `tokenAudit` are the values of the extensions, or None."""
    element = der.read(data, der.SEQUENCE)
    version = der.read_all(element.content)[:1]
    if version and version[0].tag == der.INTEGER and version[0].content != b"\1":
        raise Refused("STATEMENT_VERSION", "a statement of another version")
    statement = _read(element, STATEMENT)
    statement |= _read_known_extensions(statement.get("extensions", []))
    if len(statement["measurement"]) != 32 or statement["tokenAudit"] and len(statement["tokenAudit"]["unit"]) != 32:
        raise Malformed("measurement or unit is not a hash")
    _require_consistency(statement)
    return statement


def _tag(kind) -> int:
    return TAGS[kind if isinstance(kind, (str, type)) else type(kind)]


def _read(element: der.Element, kind):
    der.expect(element, _tag(kind))
    if isinstance(kind, list):
        return _read_sequence(element, kind)
    if isinstance(kind, tuple):
        number = der.integer(element, der.ENUMERATED)
        if number not in range(len(kind)):
            raise Malformed("an enumerated value without a name")
        return kind[number]
    if isinstance(kind, range):
        number = der.integer(element)
        if number not in kind:
            raise Malformed("a number out of its range")
        return number
    if kind is bool:
        if element.content not in (b"\0", b"\xff"):
            raise Malformed("a truth value in another encoding")
        return element.content == b"\xff"
    if kind == OID:
        return _checked_oid(element)
    if kind == "extensions":
        return _read_extensions(element)
    if kind is bytes:
        return element.content
    text = element.content.decode("utf-8")  # UnicodeDecodeError is a ValueError, as Malformed is
    if not 0 < len(text.encode("utf-16-le")) <= 2 * 512:
        raise Malformed("a text that is empty or has more than 512 UTF-16 code units")
    return text


def _read_sequence(element: der.Element, fields: list) -> dict:
    items, values = der.read_all(element.content), {}
    for name, kind in fields:
        if items and items[0].tag == _tag(kind):
            values[name.rstrip("?")] = _read(items.pop(0), kind)
        elif not name.endswith("?"):
            raise Malformed(f"no {name} where it belongs")
    if items:
        raise Malformed("more fields than the format has")
    return values


def _checked_oid(element: der.Element) -> bytes:
    content = element.content
    if not content or content[-1] & 128 or any(
            octet == 128 and not before & 128 for before, octet in zip(b"\0" + content, content)):
        raise Malformed("an object identifier in another encoding")
    return element.whole


def _read_extensions(element: der.Element) -> list[tuple[bytes, bool, bytes]]:
    extensions = []
    for item in der.read_all(der.read(element.content, der.SEQUENCE).content):
        fields = der.read_all(der.expect(item, der.SEQUENCE).content)
        critical = len(fields) == 3
        if critical and fields.pop(1).whole != b"\1\1\xff" or len(fields) != 2:  # FALSE is left out
            raise Malformed("a malformed extension")
        extensions.append((_read(fields[0], OID), critical, _read(fields[1], bytes)))
    if not extensions or len({identifier for identifier, _, _ in extensions}) < len(extensions):
        raise Malformed("an empty list of extensions, or one twice")
    return extensions


def _read_known_extensions(extensions: list) -> dict:
    values, rest = {}, list(extensions)
    for identifier, (name, kind) in KNOWN_EXTENSIONS.items():
        is_next = rest and rest[0][:2] == (identifier, False)
        values[name] = _read(der.read(rest.pop(0)[2], der.SEQUENCE), kind) if is_next else None
    for identifier, critical, _ in rest:
        if identifier in KNOWN_EXTENSIONS:
            raise Malformed("a known extension is critical or out of order")
        if critical:
            raise Refused("UNKNOWN_CRITICAL_EXTENSION", "a critical extension that this program does not know")
    return values


def _require_consistency(statement: dict) -> None:
    result, legs = statement["result"], (statement["tsaMinusTaa"]["difference"], statement["taaMinusUtc"])
    passed = statement["verdict"] == "pass"
    confirmation = statement["confirmation"]
    rules = {
        "an interval does not contain its offset, or its uncertainty is wrong":
            all(map(_is_consistent, (result, *legs))),
        "the result is narrower than its two legs together":
            result["low"] <= sum(leg["low"] for leg in legs) and result["high"] >= sum(leg["high"] for leg in legs),
        "the verdict does not follow from the measurement": _verdict_follows(statement),
        "a length of time, a limit or the number of samples is out of its range":
            min(statement["tsaMinusTaa"]["delay"], statement["lease"]) >= 0 and
            min(statement["tsaMinusTaa"]["samples"], *statement["limits"].values()) > 0,
        "a lease without a pass": passed or statement["lease"] == 0,
        "an audit by token has a lease, or no resolution":
            not statement["tokenAudit"] or statement["lease"] == 0 and statement["tokenAudit"]["resolution"] > 0,
        "a pass although the auditor's clock was contradicted":
            not (passed and confirmation) or
            confirmation["peers"] != "disagree" and confirmation["anomaly"] != "confirmed",
        "an interval ends before it begins, or an instant has the wrong label in UTC": _labels_are_right(statement),
    }
    for complaint, holds in rules.items():
        if not holds:
            raise Refused("STATEMENT_INCONSISTENT", complaint)


def _is_consistent(difference: dict) -> bool:
    low, offset, high = difference["low"], difference["offset"], difference["high"]
    return low <= offset <= high and difference["uncertainty"] == max(high - offset, offset - low)


def _verdict_follows(statement: dict) -> bool:
    result, limits = statement["result"], statement["limits"]
    if statement["verdict"] == "pass":
        return -limits["offset"] < result["low"] and result["high"] < limits["offset"] and \
            statement["tsaMinusTaa"]["delay"] <= limits["delay"] and \
            statement["clock"]["state"] in ("synchronised", "holdover")
    if statement["verdict"] == "fail":
        return result["high"] <= -limits["offset"] or result["low"] >= limits["offset"]
    return True


def _labels_are_right(statement: dict) -> bool:
    measured_at, validity = statement["measuredAt"], statement["validity"]
    offset = measured_at["taiMinusUtc"]
    midpoint = (measured_at["earliest"] + measured_at["latest"]) // 2
    # A leap second may have been announced after the labels of the validity were written.
    return measured_at["earliest"] <= measured_at["latest"] and \
        validity["from"]["tai"] < validity["to"]["tai"] and measured_at["utc"] in _labels(midpoint, offset) and \
        all(any(instant["utc"] in _labels(instant["tai"], offset + change) for change in (-1, 0, 1))
            for instant in validity.values())


def _labels(tai: int, tai_minus_utc: int) -> list[str]:
    """The label of an instant in UTC, and the other one that it has if it is in an inserted second."""
    seconds, fraction = divmod(tai - tai_minus_utc * SECOND, SECOND)
    try:
        moment = datetime(1970, 1, 1) + timedelta(seconds=seconds)
        labels = [f"{moment:%Y-%m-%dT%H:%M:%S}.{fraction:09}Z"]
        if moment.day == 1 and (moment.hour, moment.minute, moment.second) == (0, 0, 0):
            labels.append(f"{moment - timedelta(days=1):%Y-%m-%d}T23:59:60.{fraction:09}Z")
        return labels
    except OverflowError:  # `taiMinusUtc` is absurd
        return []
