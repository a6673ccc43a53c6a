"""Says what a bracket proves about a moment, offline.

    python3 verify_moment.py GENESIS BRACKET [--doubts FILE] TAI-NANOSECONDS…

Prints one line of JSON for each moment: whether the clock was vouched for, whether issuing was permitted, whether that is
settled, and the answer.
Exit status: 0 answered, 4 refused. Like verify_receipt.py, it was written from docs/reference/formats.md.
"""

import json
import sys
from pathlib import Path

from bracket import judge, read_bracket
from doubts import newest_doubts
from errors import Refused
from genesis import read_genesis


def main(arguments: list[str]) -> int:
    if len(arguments) < 3:
        sys.exit(__doc__)
    given, moments = (arguments[3:4], arguments[4:]) if arguments[2] == "--doubts" else ([], arguments[2:])
    try:
        genesis = read_genesis(Path(arguments[0]).read_bytes())
        bracket = read_bracket(genesis, Path(arguments[1]).read_bytes())
        files = [Path(name).read_bytes() for name in given] + ([bracket.doubts] if bracket.doubts else [])
        doubts = newest_doubts(genesis, files, bracket.device)
    except (Refused, ValueError) as refusal:
        print(json.dumps({"refused": str(refusal)}))
        return 4
    for moment in moments:
        print(json.dumps(judge(bracket, doubts, int(moment))))
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
