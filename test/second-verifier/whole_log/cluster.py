"""The state of the whole cluster: its version, policy, members and refused keys (whole-log.md, "All records")."""

from functools import lru_cache
from hashlib import sha256

import cbor
from checkpoint import Checkpoint, read_checkpoint, require_published
from errors import require
from genesis import Genesis
from membership import Membership, change_members, first_membership, names_and_keys
from whole_log.leaf import MINUTE, Leaf, Map


class Cluster:
    def __init__(self, genesis: Genesis):
        self.genesis = genesis
        self.version = 0
        self.policy: Map = {}
        self.index, self.time = 0, 0  # of the last record
        self.minutes: dict[int, int] = {}  # the first leaf of the present minute, and of the one before
        self.membership = first_membership(genesis)
        self.memberships: dict[str, Membership] = {"": self.membership}  # all so far, by their line in a checkpoint
        self.used_by_members = set().union(*map(names_and_keys, genesis.members))
        self.membership_orders: dict[int, bytes] = {}  # statements by leaf
        self.renewed_issuers: dict[str, bytes] = {}  # certificates by node
        self.compromised_keys: set[bytes] = set()
        self.distrusted_roots: set[bytes] = set()
        self.first_audit = 0  # of the last recovery
        self._published = lru_cache(16)(self._read_published)  # many audits bind the same checkpoint

    def follow_time(self, leaf: Leaf) -> None:
        if leaf.position == 0:
            return
        index, time = self.index, self.time
        self.index, self.time = leaf.record["index"], leaf.record["time"]
        minute = self.time // MINUTE
        if minute not in self.minutes:
            self.minutes = {one: first for one, first in self.minutes.items() if one == minute - 1} | {minute: leaf.position}
        require(self.index >= index and self.time >= time, "its index or time is before that of the previous record")

    def follow(self, leaf: Leaf) -> None:
        record = leaf.record
        require((leaf.type == "genesis") == (leaf.position == 0), "the first record, and no other, must be the genesis")
        match leaf.type:
            case "genesis":
                self.version, self.policy = record["stateMachineVersion"], record["policy"]
                require(record["genesis"] == self.genesis.hash, "the log does not begin with the trusted genesis")
            case "versionRaised":
                self.version = record["version"]
            case "clusterPolicy":
                previous, self.policy = self.policy, record["policy"]
                change = cbor.decode(record["statement"])["body"]["change"] | {"version": previous["version"] + 1}
                require(self.policy == _merged(previous, change), "another policy was ordered")
            case "membershipOrder" | "recovery":
                self.membership_orders[leaf.position] = record["statement"]
                self.first_audit = record.get("firstAudit", self.first_audit)
            case "membershipChanged" if record["inForce"]:
                self._change_members(record)
            case "issuerRenewed":
                self.renewed_issuers[record["renewed"]] = record["certificate"]
            case "keyCompromised":
                self.compromised_keys.add(record["spki"])
            case "credential" if record["change"] == "compromised":
                self.compromised_keys.add(record["spki"])
            case "rootDistrusted":
                self.distrusted_roots.add(record["key"])

    def checkpoint_in(self, leaf: Leaf, note: bytes) -> Checkpoint:
        """Checks a checkpoint that a measurement or an anchor holds."""
        checkpoint = self._published(note)
        require(checkpoint.size <= leaf.position, "its checkpoint covers leaves that are not earlier")
        return checkpoint

    def leaves_before_previous_minute(self) -> int:
        return min(self.minutes.values())

    def member(self, node: str) -> Map:
        member = next((one for one in self.membership.members if one["id"] == node), None)
        require(member, f"the node {node} is not a member")
        return member

    def with_trusted_roots(self) -> Genesis:
        """The genesis without the roots that have been distrusted."""
        return self.genesis._replace(
            anchors=[root for root in self.genesis.anchors if sha256(root.key).digest() not in self.distrusted_roots])

    def _read_published(self, note: bytes) -> Checkpoint:
        checkpoint = read_checkpoint(note, self.genesis.cluster)
        require(checkpoint.membership in self.memberships, "its checkpoint states a membership that was never in force")
        require_published(checkpoint, self.memberships[checkpoint.membership], one_stamp=True)
        return checkpoint

    def _change_members(self, record: Map) -> None:
        require(record["order"] in self.membership_orders, "the members changed without an order")
        order = cbor.decode(self.membership_orders.pop(record["order"]))
        self.membership = change_members(self.genesis, self.membership, self.used_by_members, order["command"], order["body"])
        self.memberships[self.membership.line()] = self.membership
        require(record["hash"] == self.membership.hash(), "the membership does not follow from the order")


def _merged(old: Map, change: Map) -> Map:
    return old | {name: _merged(old.get(name, {}), value) if isinstance(value, dict) else value
                  for name, value in change.items()}
