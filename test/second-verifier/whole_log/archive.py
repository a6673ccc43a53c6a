"""The files of an archive beside its tree, and the findings about it ("Result" and "Files")."""

import re
from hashlib import sha256
from pathlib import Path

import cbor
from checkpoint import Checkpoint, read_checkpoint
from errors import FAULTS, Malformed, Refused
from genesis import Genesis, read_genesis
from membership_chain import MembershipChain

MAX_FINDINGS = 1000
INCOMPLETE = ("exportUnfinished", "bodyMissing")
CHECKSUM = re.compile(rb"([0-9a-f]{64})  (\w[\w.-]*(?:/\w[\w.-]*)*)")  # no path leads out of the archive
BODY = re.compile(r"([0-9a-f]{64})\.([0-9a-f]{32})")
BODY_FIELDS = ("details", "statementHash", "evidence", "lists")


class Archive:
    """Reads files, and keeps the first finding about each file and leaf. A method that reports a finding returns None."""

    def __init__(self, directory: Path):
        self.directory = directory
        self.findings: dict[str, dict] = {}
        self.verdict = "intact"

    def report(self, code: str, where: str, detail: str) -> None:
        if self.verdict != "damaged":
            self.verdict = "incomplete" if code in INCOMPLETE else "damaged"
        if len(self.findings) < MAX_FINDINGS:
            self.findings.setdefault(where, {"code": code, "where": where, "detail": detail})

    def damaged(self, path: str, detail: str) -> None:
        self.report("fileDamaged", path, detail)

    def has(self, path: str) -> bool:
        return (self.directory / path).exists()

    def names(self, folder: str) -> list[str]:
        return sorted(path.name for path in (self.directory / folder).glob("*"))

    def read(self, path: str) -> bytes | None:
        try:
            return (self.directory / path).read_bytes()
        except (FileNotFoundError, NotADirectoryError):
            return self.report("fileMissing", path, "it is missing")
        except PermissionError:
            raise  # this says nothing about the archive
        except OSError as error:
            return self.damaged(path, f"it cannot be read: {error.strerror}")

    def expect(self, path: str, digest: bytes, detail: str) -> None:
        data = self.read(path)
        if data is not None and sha256(data).digest() != digest:
            self.damaged(path, detail)

    def check_checksums(self) -> None:
        data = self.read("SHA256SUMS")
        if data is None:
            return
        lines, last = data[:-67], data[-67:]
        checksums = list(map(CHECKSUM.fullmatch, lines.splitlines()))
        if last != f"# {sha256(lines).hexdigest()}\n".encode() or None in checksums:
            return self.damaged("SHA256SUMS", "it does not match its own last line")
        for line in checksums:
            self.expect(line[2].decode(), bytes.fromhex(line[1].decode()), "it does not match its line in SHA256SUMS")

    def is_of_another_cluster(self, trusted: Genesis) -> bool:
        data = self.read("genesis")
        try:
            if data is not None and read_genesis(data).hash != trusted.hash:
                self.report("genesisMismatch", "genesis", "it is of another cluster than the trusted genesis")
                return True
        except FAULTS:
            self.damaged("genesis", "it is not a signed genesis")
        return False

    def published_checkpoint(self, path: str, genesis: Genesis) -> Checkpoint | None:
        """The checkpoint in the file, if it is published under the members that its export's folder proves."""
        note = self.read(path)
        try:
            checkpoint = note is not None and read_checkpoint(note, genesis.cluster)
            chain = checkpoint and self._follow_members(checkpoint, genesis)
            return checkpoint if chain and chain.require_published(checkpoint) else None
        except Refused as refusal:
            return self.damaged(path, str(refusal))

    def _follow_members(self, checkpoint: Checkpoint, genesis: Genesis) -> MembershipChain | None:
        chain, path = MembershipChain(genesis), f"exports/{checkpoint.size}/members"
        data = self.read(path)
        if data is None:
            return None
        try:
            if checkpoint.membership:
                fields = cbor.record(cbor.decode(data), {"v": int, "steps": list})
                if fields["v"] != 1:
                    raise Malformed("it has an unknown version")
                chain.follow(fields["steps"][:int(checkpoint.membership.split()[1])])
        except FAULTS as error:
            return self.damaged(path, f"it does not follow from the genesis: {error}")
        return chain


class Bodies:
    """The detached bodies. Each is hashed once at the start, and read again only if a rule needs its content."""

    def __init__(self, archive: Archive):
        self.archive = archive
        self.paths: dict[bytes, str | None] = {}  # None if the file is damaged
        self.missing: dict[bytes, int] = {}  # the first leaf that names each
        self.erasable: set[bytes] = set()
        for name in filter(None, map(BODY.fullmatch, archive.names("bodies"))):
            path, digest = f"bodies/{name[0]}", bytes.fromhex(name[1])
            data = archive.read(path)
            is_sound = data is not None and sha256(bytes.fromhex(name[2]) + data).digest() == digest
            self.paths[digest] = path if is_sound else archive.damaged(path, "it does not have the hash in its name")

    def read(self, digest: bytes) -> bytes | None:
        path = self.paths.get(digest)
        return path and self.archive.read(path)

    def follow(self, leaf: int, record: dict) -> None:
        for digest in map(record.get, BODY_FIELDS):
            if isinstance(digest, bytes) and len(digest) == 32 and digest not in self.paths:
                self.missing.setdefault(digest, leaf)
                if record["type"] == "subscriber":
                    self.erasable.add(digest)
        if record["type"] == "subscriberErased":
            for digest in self.erasable.intersection(record["bodies"]):
                self.missing.pop(digest, None)

    def report_missing(self) -> None:
        for digest, leaf in self.missing.items():
            self.archive.report("bodyMissing", f"bodies/{digest.hex()}.*",
                                f"it is missing, although record {leaf} names it and no order erased it")
