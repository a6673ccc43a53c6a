"""Verifies an archive of a whole log under the genesis of its cluster, offline.

    python3 verify_archive.py [--files-only] GENESIS ARCHIVE

Prints one line of JSON. Exit status: 0 intact, 4 damaged, 6 incomplete. Needs Python 3.11 and nothing else.
With --files-only, the signatures in the records are not checked, which take most of the time.
The rules are those of formats.md, section "Archive". Evidence records are compared only with their checksums.
"""

import json
import sys
from hashlib import sha256
from pathlib import Path

sys.dont_write_bytecode = True  # this program lies in the archive, which must stay as it is

import cbor
from archive import Archive
from checkpoint import Checkpoint, read_checkpoint
from errors import Malformed, Refused
from genesis import Genesis, read_genesis
from membership_chain import MembershipChain
from whole_log import WholeLog

# What reading bytes of the wrong shape can raise.
FAULTS = (Refused, ValueError, LookupError, TypeError)


def verify(genesis_file: bytes, archive: Archive, files_only: bool) -> dict:
    genesis, document, summary = read_genesis(genesis_file), cbor.decode(genesis_file)["document"], {}
    unfinished = (archive.directory / "UNFINISHED").exists()
    if unfinished:
        archive.incomplete["UNFINISHED"] = "the last export did not finish"
    else:
        archive.check_checksums()
    if not unfinished or (archive.directory / "checkpoint").exists():
        _check_own_files(archive, document)
        checkpoint = _published_checkpoint(archive, genesis)
        if checkpoint is not None and "checkpoint" not in archive.damaged:
            summary = _check_log(archive, genesis, sha256(document).digest(), checkpoint, files_only)
    findings = [{"where": where, "detail": detail} for where, detail in (archive.incomplete | archive.damaged).items()]
    verdict = "damaged" if archive.damaged else "incomplete" if archive.incomplete else "intact"
    return {"verdict": verdict, "filesOnly": files_only, **summary, "findings": findings}


def _check_own_files(archive: Archive, document: bytes) -> None:
    try:
        if archive.read("ARCHIVE") != b"taa-archive 1\n":
            raise Malformed("it names another format")
    except Malformed as error:
        archive.report("ARCHIVE", error)
    try:
        if cbor.decode(archive.read("genesis"))["document"] != document:
            raise Malformed("it is of another cluster than the trusted genesis")
    except FAULTS as error:
        archive.report("genesis", error)


def _published_checkpoint(archive: Archive, genesis: Genesis) -> Checkpoint | None:
    file = "checkpoint"
    try:
        checkpoint, chain = read_checkpoint(archive.read(file), genesis.cluster), MembershipChain(genesis)
        file = f"exports/{checkpoint.size}/members"
        members = archive.read(file)
        if checkpoint.membership:
            changes = cbor.record(cbor.decode(members), {"v": int, "steps": list})
            chain.follow(changes["steps"][:int(checkpoint.membership.split()[1])])
        file = "checkpoint"
        chain.require_published(checkpoint)
        return checkpoint
    except FAULTS as error:
        archive.report(file, error)
        return None


def _check_log(archive: Archive, genesis: Genesis, genesis_hash: bytes, checkpoint: Checkpoint, files_only: bool) -> dict:
    bodies = archive.bodies()
    log = WholeLog(genesis, genesis_hash, lambda digest: archive.read(bodies[digest]) if bodies.get(digest) else None)
    for index, leaf in archive.leaves(checkpoint.size, checkpoint.root):
        try:
            record = cbor.decode(leaf)
            if not isinstance(record, dict) or record.get("v") != 1:
                raise Malformed("it is not a record")
            log.note_bodies(index, record)
            if archive.has_all_leaves and not files_only:
                log.check(index, leaf, record)
        except FAULTS as error:
            archive.report(f"leaf {index}", error)
    if archive.has_all_leaves:  # otherwise the erasure of a body may be among the lost records
        for digest, index in log.bodies.items():
            if digest not in bodies:
                archive.incomplete[f"bodies/{digest.hex()}.*"] = f"it is missing, although record {index} names it"
    return {"size": checkpoint.size, "root": checkpoint.root.hex(), "certificates": log.certificates, "orders": log.orders}


def main(arguments: list[str]) -> int:
    paths = [Path(argument) for argument in arguments if argument != "--files-only"]
    if len(paths) != 2 or not paths[1].is_dir():
        sys.exit(__doc__)
    try:
        report = verify(paths[0].read_bytes(), Archive(paths[1]), len(paths) < len(arguments))
    except OSError as error:
        sys.exit(f"{error.filename} cannot be read: {error.strerror}")
    except FAULTS as error:
        sys.exit(f"{paths[0]} is not a signed genesis: {error}")
    print(json.dumps(report))
    return {"intact": 0, "damaged": 4, "incomplete": 6}[report["verdict"]]


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
