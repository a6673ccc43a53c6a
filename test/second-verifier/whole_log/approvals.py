"""Orders that several people sign: proposals, votes and the number of signatures (whole-log.md, "Approvals")."""

from typing import NamedTuple

from errors import require
from whole_log.cluster import Cluster
from whole_log.leaf import DAY, Leaf, Map
from whole_log.order_table import ORDERS, VARIES
from whole_log.people import People

WAITING_TIME = 7 * DAY
DEFAULT_APPROVAL = {"signatures": 1, "roles": ["admin"]}


class Order(NamedTuple):
    command: str
    body: Map
    signer: str
    digest: bytes | None  # the SHA-256 of the statement; unknown if that is a missing body


class Proposal(NamedTuple):
    order: Order
    until: int
    signers: set[str]


class Approvals:
    def __init__(self, cluster: Cluster, people: People):
        self.cluster, self.people = cluster, people
        self.waiting: dict[int, Proposal] = {}  # by leaf
        self.approved: dict[tuple[int, int], Proposal] = {}  # by leaf, and by the index of the last approval

    def follow(self, leaf: Leaf, order: Order) -> None:
        record = leaf.record
        if leaf.type == "orderProposed":
            self.waiting[leaf.position] = Proposal(order, record["until"], {order.signer})
            require(record["until"] == record["time"] + WAITING_TIME, "the order does not wait for seven days")
        elif leaf.type == "orderVote":
            self._vote(record, order.signer)
        else:
            signatures = len(self._take_approved(record, order).signers) if "proposal" in record else 1
            needed = self._signatures_needed(order)
            require(signatures >= needed, f"the order has {signatures} of the {needed} signatures that it needs")

    def lapse(self, record: Map) -> None:
        self.waiting.pop(record["proposal"], None)

    def waiting_order(self, vote: Map) -> Proposal:
        proposal = self.waiting.get(vote["proposal"])
        require(proposal and proposal.order.digest == vote["waiting"], "the vote is on an order that does not wait")
        return proposal

    def _vote(self, record: Map, voter: str) -> None:
        proposal = self.waiting_order(record)
        order = proposal.order
        require(record["time"] < proposal.until, "the vote came after the order had stopped waiting")
        if record["vote"] == "withdrawn":
            require(voter == order.signer, "only the proposer may withdraw an order")
        if record["vote"] == "approved":
            require(ORDERS[order.command].approval == VARIES or self.people.named(voter).role in self._approval(order)["roles"],
                    f"{voter} has no role that may approve this order")
            require(voter not in proposal.signers, f"{voter} has signed this order already")
            require(voter != order.body.get("name"), f"{voter} approved an order about themselves")
            proposal.signers.add(voter)
        if "missing" not in record:
            del self.waiting[record["proposal"]]
            if record["vote"] == "approved":
                self.approved[record["proposal"], record["index"]] = proposal

    def _take_approved(self, record: Map, order: Order) -> Proposal:
        proposal = self.approved.pop((record["proposal"], record["index"]), None)
        require(proposal, "it names no order that was just approved")
        require(order.signer == proposal.order.signer and order.digest in (None, proposal.order.digest),
                "the order is not the one that was approved")
        return proposal

    def _approval(self, order: Order) -> Map:
        return self.cluster.policy.get("approvals", {}).get(ORDERS[order.command].approval, DEFAULT_APPROVAL)

    def _signatures_needed(self, order: Order) -> int:
        approval = self._approval(order)
        restored = order.body["name"] if order.command == "restorePerson" else None
        return min(approval["signatures"], 1 + len(self.people.approvers(approval["roles"]) - {order.signer, restored}))
