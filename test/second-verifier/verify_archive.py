"""Verifies an archive of a whole log under the genesis of its cluster, offline, by the rules of whole-log.md.

Prints one line of JSON. Exit status: 0 intact, 4 damaged, 6 incomplete, 2 a wrong argument.
Needs Python 3.11 and nothing else.
"""

import argparse
import json
import sys
from hashlib import sha256
from pathlib import Path

sys.dont_write_bytecode = True  # this program lies in the archive, which must stay as it is

from errors import FAULTS
from genesis import Genesis, read_genesis
from tokens import read_roots
from whole_log.archive import Archive
from whole_log.log import Log
from x509 import Certificate

EXIT_STATUS = {"intact": 0, "damaged": 4, "incomplete": 6}


def verify(archive: Archive, genesis: Genesis, files_only: bool, roots: list[Certificate] | None) -> dict:
    """Reports its findings to the archive, and returns the totals of the log if that could be read."""
    if archive.has("UNFINISHED"):
        archive.report("exportUnfinished", "UNFINISHED", "the last export did not finish; run it again")
        if not archive.has("checkpoint"):
            return {}
    else:
        archive.check_checksums()
    archive.expect("ARCHIVE", sha256(b"taa-archive 1\n").digest(), "it does not name the format taa-archive 1")
    if archive.is_of_another_cluster(genesis) or "checkpoint" in archive.findings:
        return {}
    checkpoint = archive.published_checkpoint("checkpoint", genesis)
    return Log(archive, genesis, checkpoint, roots).verify(files_only) if checkpoint else {}


def omitted_checks(archive: Archive, totals: dict) -> list[str]:
    """What the verdict says nothing about."""
    omitted = {
        "the signatures and rules of the records": "measurements" not in totals,
        "the tokens of the anchors": archive.has("anchors") and "anchors" not in totals,
        "whether certificates of outside services were revoked": "anchors" in totals,
        "the time-stamps and hash trees of the evidence records":
            any(archive.has(f"exports/{name}/evidence.ers") for name in archive.names_in("exports")),
        "the rules under 'What only taactl checks' in docs/whole-log.md": True,
    }
    return [check for check, applies in omitted.items() if applies]


def genesis_file(name: str) -> Genesis:
    try:
        return read_genesis(Path(name).read_bytes())
    except FAULTS as error:
        raise argparse.ArgumentTypeError(f"{name} is not a signed genesis: {error}") from None


def archive_directory(name: str) -> Archive:
    archive = Archive(Path(name))
    if not any(map(archive.has, ("ARCHIVE", "UNFINISHED", "tile"))):
        raise argparse.ArgumentTypeError(f"{name} is not an archive")
    return archive


def roots_file(name: str) -> list[Certificate]:
    roots = read_roots(Path(name).read_bytes())
    if not roots:
        raise argparse.ArgumentTypeError(f"{name} holds no certificate in PEM or DER")
    return roots


def main(arguments: list[str]) -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("genesis", type=genesis_file, help="the genesis, from a source that you trust")
    parser.add_argument("archive", type=archive_directory, help="the directory of the archive")
    parser.add_argument("--files-only", action="store_true", help="skip the rules about records; much faster")
    parser.add_argument("--tsa-roots", type=roots_file, metavar="FILE",
                        help="root certificates of outside time-stamp services; verifies the anchors")
    try:
        given = parser.parse_args(arguments)
        totals = verify(given.archive, given.genesis, given.files_only, given.tsa_roots)
    except OSError as error:
        parser.error(f"{error.filename} cannot be read: {error.strerror}")
    archive = given.archive
    print(json.dumps({"verdict": archive.verdict, "filesOnly": given.files_only, **totals,
                      "notChecked": omitted_checks(archive, totals),
                      "findings": list(archive.findings.values())}))
    return EXIT_STATUS[archive.verdict]


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
