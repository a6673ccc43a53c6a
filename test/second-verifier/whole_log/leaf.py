"""A record at its place in the log, and the comparison of fields that many rules share."""

from typing import Any, NamedTuple

import cbor
from errors import require
from statement import SECOND

MINUTE, DAY = 60 * SECOND, 86_400 * SECOND
Map = dict[str, Any]
COMMON_FIELDS = {"v": int, "type": str, "ret": str, "time": int, "index": int, "node": str, "rnd": bytes}


class Leaf(NamedTuple):
    position: int
    data: bytes
    record: Map

    @property
    def type(self) -> str:
        return self.record["type"]


def read_leaf(position: int, data: bytes) -> Leaf:
    record = cbor.decode(data)
    require(isinstance(record, dict), "the leaf is not a map")
    for name, kind in COMMON_FIELDS.items():
        require(type(record.get(name)) is kind, f"the record lacks the field {name}")
    require(record["v"] == 1, "the record has an unknown version")
    return Leaf(position, data, record)


def require_fields(found: Map, expected: Map, complaint: str) -> None:
    """None stands for an absent field. The complaint has {} in the place of the name of the field that differs."""
    for name, value in expected.items():
        has_same_type = type(found.get(name)) is type(value)  # in Python, True equals 1
        require(has_same_type and found.get(name) == value, complaint.format(name))
