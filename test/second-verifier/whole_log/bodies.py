"""Detached bodies: each file has the hash in its name, and each body that a record names is there."""

import re
from hashlib import sha256

from whole_log.archive import Archive
from whole_log.leaf import Leaf

FILE_NAME = re.compile(r"([0-9a-f]{64})\.([0-9a-f]{32})")
NAMING_FIELDS = ("details", "statementHash", "evidence", "lists")


def _body_files(archive: Archive) -> list[tuple[re.Match[str], str]]:
    """The full name of each body, and the name of its file, which a disc may have shortened."""
    names = archive.names_in("bodies")
    shortened = {name[:24]: name for name in names if len(name) <= 64}
    listed = FILE_NAME.finditer((archive.peek("body-names") or b"").decode("latin-1"))
    return [(match, match[0]) for match in map(FILE_NAME.fullmatch, names) if match] + \
        [(match, shortened[match[0][:24]]) for match in listed if match[0][:24] in shortened]


class Bodies:
    def __init__(self, archive: Archive):
        self.archive = archive
        self.paths: dict[bytes, str] = {}  # of the intact bodies, by hash
        self.damaged: set[bytes] = set()
        self.missing: dict[bytes, int] = {}  # the first leaf that names each
        self.missing_unless_erased: dict[bytes, int] = {}
        for match, name in _body_files(archive):
            path, digest, salt = f"bodies/{name}", bytes.fromhex(match[1]), bytes.fromhex(match[2])
            data = archive.read(path)
            if data is not None and sha256(salt + data).digest() == digest:
                self.paths[digest] = path
            else:
                self.damaged.add(digest)
                archive.report("fileDamaged", path, "it does not have the hash in its name")

    def read(self, digest: bytes) -> bytes | None:
        """None if the body is missing or damaged; the rule that needs it is then skipped."""
        return self.archive.read(self.paths[digest]) if digest in self.paths else None

    def follow(self, leaf: Leaf) -> None:
        for field in NAMING_FIELDS:
            digest = leaf.record.get(field)
            if isinstance(digest, bytes) and len(digest) == 32 and digest not in self.paths and digest not in self.damaged:
                may_be_erased = (leaf.type, field) == ("subscriber", "details")
                (self.missing_unless_erased if may_be_erased else self.missing).setdefault(digest, leaf.position)
        if leaf.type == "subscriberErased":
            for digest in leaf.record["bodies"]:
                self.missing_unless_erased.pop(digest, None)

    def report_missing(self, saw_all_records: bool) -> None:
        """A record that could not be read may have erased a subscriber's body."""
        missing = self.missing | (self.missing_unless_erased if saw_all_records else {})
        for digest, position in missing.items():
            self.archive.report("bodyMissing", f"bodies/{digest.hex()}.*", f"leaf {position} names this body")
