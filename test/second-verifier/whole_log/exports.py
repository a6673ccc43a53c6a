"""The files that repeat what the log says: anchors, registrations and the checkpoints of exports."""

import re
from hashlib import sha256, sha384, sha512

from genesis import Genesis
from whole_log.archive import Archive
from whole_log.leaf import Leaf
from whole_log.tiles import Tree

NUMBER = "0|[1-9][0-9]*"
ANCHOR_FILE = re.compile(rf"({NUMBER})\.(checkpoint|tst)")


class Exports:
    def __init__(self, archive: Archive, tree: Tree):
        self.archive, self.tree = archive, tree
        self.registrations = sha256()
        self.anchors: set[int] = set()

    def follow(self, leaf: Leaf) -> None:
        if leaf.type in ("registration", "deregistration", "units"):
            self.registrations.update(f"{leaf.position}\n".encode())
        if leaf.type == "anchor":
            self.anchors.add(leaf.position)
            for suffix, field in ("checkpoint", "checkpoint"), ("tst", "token"):
                self.archive.expect(f"anchors/{leaf.position}.{suffix}", sha256(leaf.record[field]).digest(),
                                    f"it is not the {field} of the anchor record")

    def check_lists(self) -> None:
        """Needs all records."""
        self.archive.expect(f"exports/{self.tree.size}/registrations", self.registrations.digest(),
                            "it does not list the registrations that the log has")
        for match in filter(None, map(ANCHOR_FILE.fullmatch, self.archive.names_in("anchors"))):
            if int(match[1]) < self.tree.size and int(match[1]) not in self.anchors:
                self.archive.report("fileDamaged", f"anchors/{match[0]}", "the log has no anchor record at this leaf")

    def check_checkpoints(self, genesis: Genesis) -> None:
        for name in self.archive.names_in("exports"):
            if not re.fullmatch(NUMBER, name) or int(name) > self.tree.size or not self.archive.has(f"exports/{name}/evidence.ers"):
                continue
            path = f"exports/{name}/checkpoint"
            checkpoint = self.archive.published_checkpoint(path, genesis)
            if checkpoint and (checkpoint.size != int(name) or self.tree.root_at(int(name)) not in (None, checkpoint.root)):
                self.archive.report("fileDamaged", path, f"it is not a checkpoint of the first {name} leaves of this log")
            if path not in self.archive.findings:
                self._check_evidence_record(f"exports/{name}/evidence.ers", self.archive.peek(path))

    def _check_evidence_record(self, path: str, note: bytes) -> None:
        """Finds the record of another export or archive. Verifying it takes a program for RFC 4998."""
        record = self.archive.read(path) or b""
        if not any(algorithm(note).digest() in record for algorithm in (sha256, sha384, sha512)):
            self.archive.report("evidenceInvalid", path, "it does not hold the hash of the checkpoint of its export")
