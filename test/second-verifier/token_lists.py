"""Whether the token of a recording unit is on record (docs/reference/formats.md, "Recorded tokens" and "The proof file")."""

import hashlib

import cbor
from bracket import Evidence
from errors import Malformed, Refused
from genesis import Genesis
from receipt import ENTRY, verify_records

LIST_FILE = {"v": int, "type": str, "device": str, "checkpoint": bytes, "records": list}
PROOF_FILE = {"v": int, "type": str, "files": list, "stamps": list}
HASH_BYTES = 32


def kind_of(data: bytes) -> str | None:
    try:
        fields = cbor.decode(data)
    except Malformed:
        return None
    return fields.get("type") if isinstance(fields, dict) else None


def files_in_proof(data: bytes, token_hash: bytes) -> list[bytes]:
    proof = _read(data, PROOF_FILE)
    stamps = [cbor.record(stamp, {"token": bytes, "files": list}) for stamp in proof["stamps"]]
    files = [proof["files"][at] for stamp in stamps if stamp["token"] == token_hash for at in stamp["files"]]
    if "coverage" in map(kind_of, files):
        raise Refused("EVIDENCE_MISSING", "this proof rests on coverage statements, which this verifier does not read")
    return files


def read_lists(genesis: Genesis, data: bytes) -> list[dict]:
    """The `tokenList` records of a list file."""
    fields = _read(data, LIST_FILE, {"members": list, "token": bytes, "hour": int})
    verify_records(genesis, fields, [cbor.record(entry, ENTRY) for entry in fields["records"]])
    records = [cbor.decode(entry["leaf"]) for entry in fields["records"]]
    if any((record["type"], record.get("device")) != ("tokenList", fields["device"]) for record in records):
        raise Refused("OTHER_RECORDS", "a record is not a token list of the file's device")
    return records


def is_recording(key: bytes | None, evidence: Evidence) -> bool:
    return key is not None and any(hashlib.sha256(key).digest() in record.get("recording", []) for _, record in evidence.standings)


def counting_list(token_hash: bytes, gen_time: int, lists: list[dict], devices: list[Evidence]) -> dict | None:
    """The earliest list that counts, a confirmed one first."""
    return min((record for evidence in devices for record in lists
                if record["device"] == evidence.device and record["since"] <= gen_time <= record["until"]
                and holds(record, token_hash) and not _is_in_doubt(record, evidence)),
               key=lambda record: (not is_confirmed(record), record["time"]), default=None)


def holds(record: dict, token_hash: bytes) -> bool:
    return token_hash in _hashes(record)


def is_confirmed(record: dict) -> bool:
    return is_marked(cbor.decode(record["statement"])["hashes"]) and record["count"] == len(_hashes(record)) - 1


def is_marked(hashes: bytes) -> bool:
    return len(hashes) > HASH_BYTES and not any(hashes[:HASH_BYTES])


def _hashes(record: dict) -> list[bytes]:
    hashes = cbor.decode(record["statement"])["hashes"]
    return [hashes[at:at + HASH_BYTES] for at in range(0, len(hashes), HASH_BYTES)]


def _is_in_doubt(record: dict, evidence: Evidence) -> bool:
    return any(doubt.get("key") == record["key"] and doubt.get("since", 0) <= record["time"] <= doubt["until"]
               and doubt.get("amendment", {}).get("kind") != "withdrawn" for doubt in (evidence.doubts.entries if evidence.doubts else []))


def _read(data: bytes, required: dict, optional: dict | None = None) -> dict:
    fields = cbor.record(cbor.decode(data), required, optional)
    if fields["v"] != 1:
        raise Malformed(f"a {fields['type']} file of another version")
    return fields
