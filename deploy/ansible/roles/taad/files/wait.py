"""Waits until the node at this site is ready and has its index, and prints what the node says about itself as JSON.

It reads only /readyz and /metrics, so it needs no key, and works with the release that is about to be replaced.
"""

import argparse
import http.client
import json
import os
import re
import sys
import time
from typing import NamedTuple, Optional

PAUSE_SECONDS = 1
REQUEST_SECONDS = 5

# By the reason that the leader gives in taa_node_restart_unsafe.
OBSTACLES = {
    "critical": "the loss of {site} would stop the service. Repair what taactl doctor names",
    "requests": "the clock of {site} has too few requests left for a start. Wait while it gains about four an hour",
    "reference": "the clock of {site} gets no time from its reference. Wait until taactl clock sources shows answers",
}

# The survivor of a recovery is not ready until a member joins, and gets a lost issuing key only after that. taad up knows the same codes.
ALONE = "SECOND_MEMBER_NEEDED"
AFTER_RECOVERY = {ALONE, "SIGNER_UNAVAILABLE", "NO_ISSUING_KEY"}


class Node(NamedTuple):
    readiness: str
    site: str = ""
    term: int = 0
    is_leader: bool = False
    obstacles: tuple = ()  # pairs of a site and a reason
    unindexed_records: int = 0


def get(address: str, path: str) -> str:
    connection = http.client.HTTPConnection(address, timeout=REQUEST_SECONDS)
    try:
        connection.request("GET", path)
        return connection.getresponse().read().decode(errors="replace").strip()
    finally:
        connection.close()


def read_node(address: str) -> Node:
    try:
        readiness, metrics = get(address, "/readyz"), get(address, "/metrics")
    except (OSError, http.client.HTTPException) as error:
        return Node(f"the node does not answer at {address} ({error})")

    def labels(metric: str, label: str) -> tuple:
        return tuple(re.findall(rf'^{metric}{{.*\b{label}="([^"]*)".*}} 1$', metrics, re.M))

    def number(metric: str) -> int:
        return sum(map(int, re.findall(rf"^{metric} (\d+)$", metrics, re.M)))

    unsafe = zip(labels("taa_node_restart_unsafe", "site"), labels("taa_node_restart_unsafe", "reason"))
    sites = labels("taa_node_info", "site")
    if not sites:
        return Node(f"{address} serves no metrics of a node" if readiness == "ok" else readiness)
    if "taa_node_restart_unsafe" not in metrics:
        return Node("its program is too old to say whether a restart is safe; stop all nodes, and run the playbook again")
    return Node(
        readiness,
        site=sites[0],
        term=number("taa_raft_term"),
        is_leader="leader" in labels("taa_raft_role", "role"),
        obstacles=tuple(unsafe),
        unindexed_records=number("taa_storage_unindexed_records"),
    )


def is_alone(node: Node) -> bool:
    # Explanations follow the codes, after an empty line. A member that joins reports the same codes, but does not lead.
    codes = set(node.readiness.split("\n\n")[0].splitlines())
    return node.is_leader and ALONE in codes and codes <= AFTER_RECOVERY


def obstacles_of(node: Node, options: argparse.Namespace) -> list:
    return [
        (site, reason)
        for site, reason in (node.obstacles if node.is_leader else ())
        if site == options.stopping or (options.refilled and reason == "requests")
    ]


def reason_to_wait(node: Node, options: argparse.Namespace) -> Optional[str]:
    for site, reason in obstacles_of(node, options):
        obstacle = OBSTACLES.get(reason, "{site} is not safe to restart. See taactl node list").format(site=site)
        return f"leads, and says that {obstacle}, or accept the outage with -e taad_accept_outage=true"
    if options.may_be_broken or is_alone(node):
        return None
    if node.readiness != "ok":
        return f"is not ready: {node.readiness}"
    if node.unindexed_records > 0:
        return f"has {node.unindexed_records} records left to index, and makes no progress. taactl status may say why"
    return None


def wait(options: argparse.Namespace) -> None:
    started_at = progressed_at = time.monotonic()
    node = read_node(options.address)
    has_waited = False
    while (reason := reason_to_wait(node, options)) is not None:
        if time.monotonic() - progressed_at >= options.seconds:
            sys.exit(f"{options.name} {reason}")
        time.sleep(PAUSE_SECONDS)
        earlier, node, has_waited = node, read_node(options.address), True
        # Only a serving clock reports too few requests, and such a clock gains more than it spends.
        is_refilling = {why for _, why in obstacles_of(node, options)} == {"requests"}
        if is_refilling or 0 < node.unindexed_records < earlier.unindexed_records:
            progressed_at = time.monotonic()
            # An index can take a day, and an idle SSH connection would not last that long. The caller starts this program again.
            if progressed_at - started_at >= options.attempt_seconds:
                left = reason if is_refilling else f"has {node.unindexed_records} records left to index"
                print(f"{options.name} {left}", file=sys.stderr)
                sys.exit(os.EX_TEMPFAIL)
    report = {"site": node.site, "term": node.term, "is_leader": node.is_leader, "is_alone": is_alone(node)}
    print(json.dumps({**report, "has_waited": has_waited}))


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("name", help="what messages call this node")
parser.add_argument("address", help="its listen.metrics")
parser.add_argument("--seconds", type=float, required=True, help="how long to wait without progress")
parser.add_argument("--attempt-seconds", type=float, default=120, help="when to exit with 75 while there is progress")
parser.add_argument("--stopping", help="if the node leads, also wait until this site is safe to restart")
parser.add_argument("--refilled", action="store_true", help="if the node leads, also wait until every clock has the requests for a start")
parser.add_argument("--may-be-broken", action="store_true", help="wait for neither readiness nor the index")
wait(parser.parse_args())
