"""The doubts file: what was found out later about a device's evidence (docs/reference/formats.md, "Doubts")."""

from itertools import combinations
from typing import NamedTuple

import cbor
from certificate import TAI_MINUS_UTC
from errors import Malformed, Refused
from genesis import Genesis
from receipt import ENTRY, root_from_path, verify_records
from statement import SECOND

FILE = {"v": int, "type": str, "checkpoint": bytes, "record": dict, "common": dict, "own": dict}
DOUBT = {"id": int, "cause": str, "until": int, "reported": int}
DOUBT_OPTIONAL = {"devices": list, "node": str, "key": bytes, "since": int, "amendment": dict}
AMENDMENT = {"kind": str, "time": int, "leaf": int, "original": dict}
CAUSES = {"deviceKey", "unitKey", "nodeKey", "clockFault", "recovery"}
YEAR_2000 = 946_684_832 * SECOND
OPEN_END = 2**62


class Doubts(NamedTuple):
    recoveries: int  # before its checkpoint
    leaf: int
    device: str
    as_of: int
    complete: bool
    entries: list[dict]
    is_final: bool  # the TAA has closed
    closed_at: int | None
    contradiction: int | None = None  # the id of a doubt that a later file of the same history has dropped


def newest_doubts(genesis: Genesis, files: list[bytes], device: str) -> Doubts | None:
    verified = [read_doubts(genesis, data) for data in files]
    if any(doubts.device != device for doubts in verified):
        raise Refused("DOUBTS_OF_ANOTHER_DEVICE", "the doubts file is of another device")
    kept: list[Doubts] = []
    for later in sorted(verified, key=lambda doubts: (doubts.leaf, -len(doubts.entries), doubts.as_of)):
        kept = [earlier for earlier in kept if _history(earlier) != _history(later) or _dropped(earlier, later)] + [later]
    if not kept:
        return None
    contradicted = (min(doubt["id"] for doubt in _dropped(earlier, later))
                    for earlier, later in combinations(kept, 2) if _history(earlier) == _history(later))
    newest, *others = sorted(kept, key=lambda doubts: (-doubts.as_of, -doubts.recoveries))
    is_reopened = any(not other.is_final and other.recoveries >= newest.recoveries and _history(other) != _history(newest)
                      for other in others)
    return newest._replace(entries=newest.entries + [doubt for other in others for doubt in _lost(other, newest)],
                           is_final=newest.is_final and not is_reopened, contradiction=next(contradicted, None))


def _lost(other: Doubts, newest: Doubts) -> list[dict]:
    is_fork = _history(other) == _history(newest)
    dropped = _dropped(other, newest) if is_fork else []
    entries = other.entries if is_fork else _with_later_ends(other, newest)
    return [doubt for doubt in entries if doubt in dropped or not any(
        _replaces(known, doubt) and (not is_fork or known["reported"] == doubt["reported"]) for known in newest.entries)]


def _with_later_ends(earlier: Doubts, newest: Doubts) -> list[dict]:
    """Open doubts about a wrong clock take their later ends, but none before a recovery that has lost the record of `earlier`."""
    def recoveries(doubts: Doubts) -> set[tuple]:
        return {(doubt["id"], doubt["reported"], doubt["until"]) for doubt in doubts.entries if doubt["cause"] == "recovery"}

    def is_wrong_clock(doubt: dict) -> bool:
        return doubt["cause"] == "unitKey" and "key" not in doubt and not _is_marker(doubt)

    def with_later_end(doubt: dict) -> dict:
        ends = [known["until"] for known in newest.entries
                if is_wrong_clock(known) and (known["id"], known["reported"]) == (doubt["id"], doubt["reported"])]
        return doubt | {"until": max(ends + not_before)} if ends and is_wrong_clock(doubt) and doubt["until"] >= OPEN_END else doubt

    shared = {(leaf, reported) for leaf, reported, _ in recoveries(earlier)}
    further = {one for one in recoveries(newest) if one[:2] not in shared}
    is_continued = len(recoveries(newest)) - len(further) == len(shared)
    not_before = [time for leaf, reported, until in further if not is_continued or leaf <= earlier.leaf
                  for time in (reported, until, earlier.as_of)]
    return [with_later_end(doubt) for doubt in earlier.entries] if further else earlier.entries


def _dropped(earlier: Doubts, later: Doubts) -> list[dict]:
    """The doubts of `earlier` that `later` does not continue."""
    def is_continued(old: dict, new: dict) -> bool:
        before, after = old.get("amendment", {}), new.get("amendment", {})
        if before.get("leaf") != after.get("leaf"):
            return after.get("leaf", -1) > earlier.leaf
        is_wrong_clock = old["cause"] == "unitKey" and "key" not in old
        return before.get("kind") == after.get("kind") and (is_wrong_clock or _covers(new, old))

    successors = _decided(later.entries)
    return [doubt for identity, doubt in _decided(earlier.entries).items()
            if identity not in successors or not is_continued(doubt, successors[identity])]


def _decided(entries: list[dict]) -> dict[tuple, dict]:
    """The entries that are neither proposals, markers nor guards, by what identifies them."""
    def is_guard(entry: dict, before: dict) -> bool:
        return "since" not in entry and entry["until"] == YEAR_2000 and before.get("id") == entry["id"]

    return {tuple(entry.get(name) for name in ("id", "cause", "reported", "node", "key")): entry
            for before, entry, after in zip([{}, *entries], entries, [*entries[1:], {}])
            if not (_is_marker(entry) or is_guard(entry, before) or (_is_marker(after) and after["id"] == entry["id"]))}


def _is_marker(entry: dict) -> bool:
    """A proposal is followed by its marker, an entry with the same `id` whose period is the instant 1."""
    return entry.get("since") == entry.get("until") == 1


def _covers(outer: dict, inner: dict) -> bool:
    return outer.get("since", -2**63) <= inner.get("since", -2**63) and outer["until"] >= inner["until"]


def _history(doubts: Doubts) -> tuple:
    return doubts.recoveries, *(doubt["reported"] for doubt in doubts.entries if doubt["cause"] == "recovery")


def _replaces(known: dict, other: dict) -> bool:
    same = all(known.get(name) == other.get(name) for name in ("cause", "node", "key" if "key" in other else "id"))
    return same and ("amendment" in known or _covers(known, other))


def read_doubts(genesis: Genesis, data: bytes) -> Doubts:
    try:
        fields = cbor.record(cbor.decode(data), FILE, {"members": list})
        if (fields["v"], fields["type"]) != (1, "doubts"):
            raise Malformed("no doubts file of this version")
        entry, *lists = (cbor.record(fields[name], ENTRY) for name in ("record", "common", "own"))
        lines, recoveries = verify_records(genesis, fields, [entry])
        record = cbor.decode(entry["leaf"])
        if record["type"] != "doubtRoot" or any(root_from_path(one, record["size"]) != record["root"] for one in lists):
            raise Refused("DOUBTS_ALTERED", "a list is not under the recorded root")
        common, own = (_read_list(one["leaf"]) for one in lists)
    except ValueError as error:
        raise Refused("DOUBTS_UNREADABLE", str(error)) from None
    if "device" in common or "device" not in own:
        raise Refused("DOUBTS_ALTERED", "the common list or that of the device is missing")
    as_of = min([record["time"], *((seconds + TAI_MINUS_UTC) * SECOND for seconds in lines.stamps.values())])
    return Doubts(len(recoveries), entry["index"], own["device"], as_of, record["complete"],
                  common["doubts"] + _with_automatic_flags(own["doubts"]), "closed" in record, record.get("closed", {}).get("at"))


def _with_automatic_flags(entries: list[dict]) -> list[dict]:
    """Drops each automatic marker, with the proposal's marker that follows it, and flags the doubt that it stands behind."""
    kept: list[dict] = []
    for entry in entries:
        same = [doubt for doubt in kept[-2:] if doubt["id"] == entry["id"]]
        if same and entry.get("since") == entry["until"] == YEAR_2000:
            for doubt in same:
                doubt["automatic"] = True
        elif not (same and same[-1].get("since") == same[-1]["until"] == entry.get("since") == entry["until"] == 1):
            kept.append(entry)
    return kept


def applies(doubt: dict, certificates: list[tuple[str, int, int, bytes | bool | None]], moment: int | tuple[int, int],
            token_key: bytes | None = None, is_confirmed: bool = False) -> bool:
    """`certificates`: of each on which the answer rests the node, `earliest`, `latest`, and for an audit by token the
    hash of its unit's key (True if that is not known). `token_key`: the hash of the key that signed the token."""
    def overlaps(earliest: int, latest: int) -> bool:
        return doubt.get("since", latest) <= latest and earliest <= doubt["until"]

    if doubt.get("amendment", {}).get("kind") == "withdrawn":
        return False
    has_moment = overlaps(*moment) if isinstance(moment, tuple) else overlaps(moment, moment)
    if doubt["cause"] == "unitKey" and "key" not in doubt:  # the times that a wrong clock wrote
        return has_moment and not (is_confirmed and doubt.get("automatic", False))
    if doubt["cause"] == "unitKey":
        return (has_moment if token_key is None else token_key == doubt["key"]) or any(
            unit in (True, doubt["key"]) and overlaps(earliest, latest) for _, earliest, latest, unit in certificates)
    return (doubt["cause"] == "recovery" and has_moment) or any(
        doubt.get("node", node) == node and overlaps(earliest, latest) for node, earliest, latest, _ in certificates)


def _read_list(data: bytes) -> dict:
    fields = cbor.record(cbor.decode(data), {"salt": bytes, "doubts": list}, {"device": str})
    for doubt in fields["doubts"]:
        if cbor.record(doubt, DOUBT, DOUBT_OPTIONAL)["cause"] not in CAUSES:
            raise Malformed("a doubt of an unknown cause")
        if "amendment" in doubt and cbor.record(doubt["amendment"], AMENDMENT)["kind"] not in ("corrected", "withdrawn"):
            raise Malformed("an amendment of an unknown kind")
    return fields


def is_wrong_clock_in_force(doubt: dict, entries: list[dict]) -> bool:
    is_proposed = any(entry is doubt and after["id"] == doubt["id"] and _is_marker(after) for entry, after in zip(entries, entries[1:]))
    return doubt["cause"] == "unitKey" and "key" not in doubt and not _is_marker(doubt) and not is_proposed and \
        doubt.get("amendment", {}).get("kind") != "withdrawn"
