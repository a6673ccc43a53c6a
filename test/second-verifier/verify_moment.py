"""Says what a bracket proves about a moment, offline, by the rules of docs/reference/formats.md.

Prints one line of JSON for each moment: whether the clock was vouched for, whether issuing was permitted, whether that
is settled, and the answer. For a token it prints the answer, its basis and the number of a known wrong clock's
doubt, and also takes a proof file. If two doubts files contradict each other, `contradiction` names the doubt.
A provisional answer has `overdue` if the doubts are missing, the evidence is too old, or the TAA has closed and the token has no record.
It does not judge which document a token is for, or whether the certificate of the TSA was revoked.
Exit status: 0 answered, 4 refused, 2 a wrong argument.
"""

import argparse
import json
import sys
import time
from pathlib import Path

from anchors_file import earliest_anchor, read_anchors
from answer import COVERED, OVERDUE, PROVISIONAL, Question, judge, wrong_clock
from audits import Moment
from bracket import NOT_SHOWN, Evidence, read_files
from certificate import TAI_MINUS_UTC
from errors import FAULTS, Refused
from genesis import Genesis, read_genesis
from group import judge_token
from outside_date import with_outside_date
from signer import read_claim
from statement import SECOND
from token_lists import files_in_proof, holds, kind_of, read_lists
from tokens import read_roots
from x509 import Certificate

MAX_DOUBTS_AGE_S = 7 * 86_400


def contents(name: str) -> bytes:
    try:
        return Path(name).read_bytes()
    except OSError as error:
        raise argparse.ArgumentTypeError(f"{name} cannot be read: {error.strerror}") from None


def contradiction_among(devices: list[Evidence]) -> dict:
    ids = [one.doubts.contradiction for one in devices if one.doubts and one.doubts.contradiction is not None]
    return {"contradiction": ids[0]} if ids else {}


def week_before(now: int) -> int:
    """In TAI nanoseconds. `now`: in POSIX seconds."""
    return (now + TAI_MINUS_UTC - MAX_DOUBTS_AGE_S) * SECOND


def print_result(result: dict) -> None:
    print(json.dumps(result | {"answer": PROVISIONAL, "overdue": True} if result["answer"] == OVERDUE else result))


def answer_token(genesis: Genesis, token: bytes, given: list[bytes], now: int, roots: list[Certificate] | None,
                 demands_confirmed: bool) -> dict:
    """`roots`: None unless an outside date is demanded."""
    claim = read_claim(token)
    proofs = [file for file in given if kind_of(file) == "proof"]
    files = [part for file in given for part in (files_in_proof(file, claim.hash) if file in proofs else [file])]
    list_files = {file: read_lists(genesis, file) for file in files if kind_of(file) == "tokenLists"}
    given_devices, reports = read_files(genesis, [file for file in files if file not in list_files])
    lists = [record for records in list_files.values() for record in records]
    (answer, basis, is_confirmed), devices = judge_token(claim, given_devices, reports, lists, week_before(now))
    doubt = wrong_clock(basis, devices)
    if demands_confirmed and answer in COVERED and not is_confirmed:
        answer, basis = NOT_SHOWN, None
    result = {"answer": answer, "basis": basis} | ({"wrongClock": doubt["id"]} if doubt else {}) | contradiction_among(devices)
    holding = [file for file, records in list_files.items() if any(holds(record, claim.hash) for record in records)]
    return result if roots is None else with_outside_date(result, claim.token.time // SECOND, holding, roots, now)


def main(arguments: list[str]) -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("genesis", type=contents)
    parser.add_argument("bracket", type=contents)
    parser.add_argument("moments", type=int, nargs="*", metavar="TAI-NANOSECONDS")
    parser.add_argument("--token", type=contents, metavar="FILE", help="a time-stamp token or response, in DER or BER")
    parser.add_argument("--with", "--doubts", dest="further", type=contents, action="append", default=[], metavar="FILE",
                        help="a doubts file, a supplement, a list file, or a file of another device of the group")
    parser.add_argument("--now", type=int, default=int(time.time()), metavar="POSIX-SECONDS",
                        help="the present time; doubts give a final answer for seven days, or for ever if the TAA has closed")
    parser.add_argument("--anchors", type=contents, metavar="FILE", help="adds the earliest outside time-stamp of each audit")
    parser.add_argument("--tsa-roots", type=contents, metavar="FILE", help="root certificates of the outside services")
    parser.add_argument("--outside-date", action="store_true",
                        help="demands that one of those services saw the token's record within two days")
    parser.add_argument("--confirmed", action="store_true", help="demands that the token is in a confirmed list")
    given = parser.parse_intermixed_args(arguments)
    if bool(given.moments) == (given.token is not None) or (given.anchors is not None and not given.moments):
        parser.error("give either moments or --token; --anchors needs moments")
    roots = read_roots(given.tsa_roots or b"")
    if given.anchors is not None and not roots:
        parser.error("--anchors needs --tsa-roots, with certificates in PEM or DER")
    if given.outside_date and not (roots and given.token):
        parser.error("--outside-date needs --token, and --tsa-roots with certificates in PEM or DER")
    if given.confirmed and given.token is None:
        parser.error("--confirmed needs --token")
    try:
        genesis = read_genesis(given.genesis)
        if given.token is not None:
            demanded = roots if given.outside_date else None
            files = [given.bracket, *given.further]
            print_result(answer_token(genesis, given.token, files, given.now, demanded, given.confirmed))
            return 0
        devices, reports = read_files(genesis, [given.bracket, *given.further])
        if len(devices) > 1:
            raise Refused("OTHER_DEVICE", "a moment is judged for one device")
        if any(doubts.device != devices[0].device for doubts in reports):
            raise Refused("DOUBTS_OF_ANOTHER_DEVICE", "a doubts file is of another device")
        anchors = None if given.anchors is None else read_anchors(given.anchors, genesis.cluster, roots)
    except FAULTS as refusal:
        print(json.dumps({"refused": str(refusal)}))
        return 4
    for moment in given.moments:
        judged = judge(Question(devices[0], Moment(moment, moment), doubts_since=week_before(given.now)))
        answer = {name: getattr(judged, name) for name in ("clock", "issuing", "settled", "answer")}
        if anchors is not None:
            answer["anchors"] = [earliest_anchor(audit, anchors) for audit in devices[0].audits if audit in judged.around]
        print_result(answer | contradiction_among(devices))
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
