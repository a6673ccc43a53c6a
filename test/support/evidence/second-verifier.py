"""Runs the programs of the second verifier many times in one process, which saves their start and keeps their caches.

    python3 second-verifier.py DIRECTORY

Each line of the input is a JSON array of a program's name and arguments. The answer is a line with its status and output.
"""

import io
import json
import sys
from contextlib import redirect_stderr, redirect_stdout
from importlib import import_module
from pathlib import Path
from unittest.mock import Mock, patch

sys.dont_write_bytecode = True
sys.path.insert(0, sys.argv[1])

import cbor
from genesis import Genesis
from whole_log.archive import Archive
from whole_log.log import Log
from tokens import read_token


def check_token(arguments: list[str]) -> int:
    """0 if the key signed the token; both are given in hexadecimal."""
    token, spki = map(bytes.fromhex, arguments)
    return 0 if read_token(token).is_signed_by(spki) else 4


def check_history(arguments: list[str]) -> int:
    """Prints the findings about the records of a golden history. Its keys are not real, so what needs them is left out."""
    file, people = arguments
    leaves = cbor.decode(Path(file).read_bytes())["records"]
    first, archive = cbor.decode(leaves[0]), Archive(Path(file))
    genesis = Genesis(first["cluster"], 0, [], {name: {"role": role, "spki": b""} for name, role in json.loads(people)},
                      [], 1, 1, first["genesis"])
    with patch("whole_log.log.Tree") as tree, patch.multiple("keys", verify=Mock(), own_algorithm=Mock()), \
            patch("whole_log.cluster.Cluster._change_members"), \
            patch("whole_log.outcomes.Outcomes._require_certificate"):
        tree.return_value.bundles.return_value = [(0, leaves)]
        Log(archive, genesis, Mock(size=len(leaves), membership=""), None).verify(files_only=False)
    print(json.dumps([finding for finding in archive.findings.values() if finding["code"] == "leafRefused"]))
    return 0


CHECKS = {"check_token": check_token, "check_history": check_history}

for line in sys.stdin:
    program, *arguments = json.loads(line)
    with redirect_stdout(io.StringIO()) as out, redirect_stderr(io.StringIO()) as err:
        try:
            code = (CHECKS.get(program) or import_module(program).main)(arguments)
        except SystemExit as stop:
            code = stop.code
    print(json.dumps({"code": code, "out": out.getvalue(), "err": err.getvalue()}), flush=True)
