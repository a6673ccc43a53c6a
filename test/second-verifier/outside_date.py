"""By when an outside service saw the record of a token (docs/reference/formats.md, "The outside date")."""

import base64

import cbor
from anchors_file import EARLY_BY_S
from answer import COVERED, PROVISIONAL
from bracket import NOT_SHOWN
from tokens import LATE_AFTER_S, certified_time, utc_label
from x509 import Certificate

LINE_START, KEY_ID = "— rfc3161 ".encode(), bytes(4)


def with_outside_date(result: dict, gen_time: int, holding: list[bytes], roots: list[Certificate], now: int) -> dict:
    """`holding`: the verified list files that hold the token. Times are POSIX seconds."""
    if result["answer"] not in COVERED:
        return result
    not_shown = result | {"answer": NOT_SHOWN, "basis": None}
    if result["basis"] != "recorded":
        return not_shown
    times = sorted(time for file in holding for time in _stamped_times(cbor.decode(file)["checkpoint"], roots))
    if not times:
        awaiting = max(result["answer"], PROVISIONAL, key=COVERED.index)
        return not_shown if now > gen_time + LATE_AFTER_S else result | {"answer": awaiting}
    in_time = [time for time in times if -EARLY_BY_S <= time - gen_time <= LATE_AFTER_S]
    return (result if in_time else not_shown) | {"outsideDate": utc_label((in_time or times)[0])}


def _stamped_times(note: bytes, roots: list[Certificate]) -> list[int]:
    stamped, tokens = b"", []
    for line in note.splitlines(keepends=True):
        field = base64.b64decode(line[len(LINE_START):]) if line.startswith(LINE_START) else b""
        if field.startswith(KEY_ID):
            tokens.append(field[len(KEY_ID):])
        else:
            stamped += line
    return [time for token in tokens if (time := certified_time(token, stamped, roots)) is not None]
