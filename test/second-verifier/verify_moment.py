"""Says what a bracket proves about a moment, offline, by the rules of docs/reference/formats.md.

Prints one line of JSON for each moment: whether the clock was vouched for, whether issuing was permitted, whether that
is settled, and the answer. Exit status: 0 answered, 4 refused, 2 a wrong argument.
"""

import argparse
import json
import sys
from pathlib import Path

from anchors_file import earliest_anchor, read_anchors
from bracket import audits_around, judge, read_bracket
from doubts import newest_doubts
from errors import FAULTS
from genesis import read_genesis
from tokens import read_roots


def contents(name: str) -> bytes:
    try:
        return Path(name).read_bytes()
    except OSError as error:
        raise argparse.ArgumentTypeError(f"{name} cannot be read: {error.strerror}") from None


def main(arguments: list[str]) -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("genesis", type=contents)
    parser.add_argument("bracket", type=contents)
    parser.add_argument("moments", type=int, nargs="+", metavar="TAI-NANOSECONDS")
    parser.add_argument("--doubts", type=contents, metavar="FILE")
    parser.add_argument("--anchors", type=contents, metavar="FILE", help="adds the earliest outside time-stamp of each audit")
    parser.add_argument("--tsa-roots", type=contents, metavar="FILE", help="root certificates of the outside services")
    given = parser.parse_intermixed_args(arguments)
    roots = read_roots(given.tsa_roots or b"")
    if given.anchors is not None and not roots:
        parser.error("--anchors needs --tsa-roots, with certificates in PEM or DER")
    try:
        genesis = read_genesis(given.genesis)
        bracket = read_bracket(genesis, given.bracket)
        doubts = newest_doubts(genesis, [file for file in (given.doubts, bracket.doubts) if file is not None], bracket.device)
        anchors = None if given.anchors is None else read_anchors(given.anchors, genesis.cluster, roots)
    except FAULTS as refusal:
        print(json.dumps({"refused": str(refusal)}))
        return 4
    for moment in given.moments:
        answer = judge(bracket, doubts, moment)
        if anchors is not None:
            around = audits_around(bracket.audits, moment)
            answer["anchors"] = [earliest_anchor(audit, anchors) for audit in bracket.audits if audit in around]
        print(json.dumps(answer))
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
