"""Each order by itself: its signature, role, time and content (whole-log.md, "Orders")."""

from hashlib import sha256

import cbor
import keys
from errors import require
from membership_chain import STATEMENT
from whole_log.approvals import Approvals, Order
from whole_log.bodies import Bodies
from whole_log.cluster import Cluster
from whole_log.leaf import DAY, Leaf, Map, require_fields
from whole_log.order_table import ORDER_TYPES, ORDERS
from whole_log.people import People

PREFIX = b"taa command v1\0"
CAUSES = {"stopOrder": ("service", "recovery"), "stopRelease": ("service", "recovery"), "credential": ("extends",)}


class Orders:
    def __init__(self, cluster: Cluster, people: People, bodies: Bodies):
        self.cluster, self.people, self.bodies = cluster, people, bodies
        self.approvals = Approvals(cluster, people)
        self.seen: set[bytes] = set()  # the hashes of all statements

    def follow(self, leaf: Leaf) -> None:
        record = leaf.record
        if leaf.type == "orderLapsed":
            self.approvals.lapse(record)
        if leaf.type not in ORDER_TYPES or any(cause in record for cause in CAUSES.get(leaf.type, ())):
            return
        require("statement" in record or "statementHash" in record, "the record carries no signed order")
        signed = record["statement"] if "statement" in record else self.bodies.read(record["statementHash"])
        if signed is None:
            order = _without_statement(record)
        else:
            statement = cbor.record(cbor.decode(signed), STATEMENT)
            order = Order(statement["command"], statement["body"], record["signer"], sha256(signed).digest())
        require(order.command in ORDERS, f"the order {order.command} is unknown")
        if signed is not None:
            self._require_signature(record, signed, statement)
            self._require_once_and_in_time(record, order, statement["expires"])
            _require_content(record, order, statement["nonce"])
        self._require_authority(record, order)
        self.approvals.follow(leaf, order)

    def _require_signature(self, record: Map, signed: bytes, statement: Map) -> None:
        require((statement["v"], statement["cluster"]) == (1, self.cluster.genesis.cluster), "the order is for another cluster")
        require(keys.verify(self.people.named(record["signer"]).key, record["algorithm"], PREFIX + signed, record["signature"]),
                f"the order is not signed with the key of {record['signer']}")

    def _require_once_and_in_time(self, record: Map, order: Order, expires: int) -> None:
        if "proposal" in record and record["type"] not in ("orderVote", "orderProposed"):
            return  # its orderProposed was checked
        is_delayed_stop = record["type"] == "stopOrder" and "happened" in record
        require(order.digest not in self.seen or is_delayed_stop and "extends" in record, "the order was used before")
        self.seen.add(order.digest)
        may_be_late = is_delayed_stop and record["happened"]["earliest"] < expires
        require(record["time"] < expires or may_be_late and record["time"] <= expires + DAY, "the order had expired")

    def _require_authority(self, record: Map, order: Order) -> None:
        rule, signer = ORDERS[order.command], self.people.named(order.signer)
        affects_another = rule.roles_for_others and record["type"] != "orderProposed" and record["name"] != order.signer
        require(signer.role in (rule.roles_for_others if affects_another else rule.roles),
                f"the role {signer.role} may not give the order {order.command}")
        may_still_vote = signer.unconfirmed and record["type"] == "orderVote" and \
            "name" in self.approvals.waiting_order(record).order.body
        require(not signer.suspended or may_still_vote, f"the signer {order.signer} is suspended")


def _without_statement(record: Map) -> Order:
    """What the record itself tells about an order whose detached statement is missing."""
    if record["type"] == "orderProposed":
        return Order(record["command"], {}, record["signer"], record["waiting"])
    require(record["type"] == "registration", "only the statement of a registration is a detached body")
    return Order("registerTokenClient" if "method" in record else "registerClient", {}, record["signer"], None)


def _require_content(record: Map, order: Order, nonce: bytes) -> None:
    rule = ORDERS[order.command]
    if record["type"] == "orderProposed":
        expected = {"command": order.command, "waiting": order.digest}
    else:
        repeated = {name: value for name, value in order.body.items() if name not in rule.not_repeated}
        expected = repeated | rule.implied | {"type": rule.record_type}
    if record["type"] == "issuerRenewed":
        expected["renewed"] = order.body.get("node")
    if record["type"] == "doubtAdded":
        expected["faulty"] = order.body.get("node")
    if record["type"] == "registration":
        expected["device"] = "d-" + sha256(PREFIX + nonce).hexdigest()[:16]
    require_fields(record, expected, "its {} is not the one that was ordered")
