"""What is in force at a point of the log: version, policy, members and their keys ("All records")."""

from collections import deque
from hashlib import sha256

from certificate import MINUTE
from checkpoint import Checkpoint, read_checkpoint, require_published
from errors import require
from genesis import Genesis
from membership import change_members, first_membership, names_and_keys
from x509 import Certificate


class Cluster:
    def __init__(self, genesis: Genesis):
        self.genesis = genesis  # without the roots that were distrusted
        self.version, self.policy, self.first_audit = 0, {}, 1
        self.membership = first_membership(genesis)
        self.memberships = {"": self.membership}  # by the fourth line of their checkpoints
        self.used = set().union(*map(names_and_keys, genesis.members))
        self.member_orders: dict[int, dict] = {}  # by leaf
        self.renewed: dict[str, bytes] = {}  # issuing certificates, by node
        self.compromised: set[bytes] = set()
        self.index = self.time = 0  # of the last record
        self.minutes = deque([(0, 0)], 2)  # the last two minutes that have records, each with its first leaf

    def take(self, leaf: int, record: dict, order: dict | None) -> None:
        require((leaf == 0) == (record["type"] == "genesis"), "the first record, and no other, must be of the genesis")
        match record["type"]:
            case "genesis":
                self.version, self.policy = record["stateMachineVersion"], record["policy"]
                require(record["genesis"] == self.genesis.hash, "the log does not begin with the trusted genesis")
            case "versionRaised":
                self.version = record["version"]
            case "clusterPolicy":
                old, self.policy = self.policy, record["policy"]
                change = {name: old.get(name, {}) | value if isinstance(value, dict) else value
                          for name, value in order["body"]["change"].items()}
                require(self.policy == old | change | {"version": old["version"] + 1}, "another policy was ordered")
            case "membershipOrder" | "recovery":
                self.member_orders[leaf] = order
                self.first_audit = record.get("firstAudit", self.first_audit)
            case "membershipChanged" if record["inForce"]:
                self._change_members(record)
            case "issuerRenewed":
                self.renewed[record["renewed"]] = record["certificate"]
            case "keyCompromised":
                self.compromised.add(record["spki"])
            case "rootDistrusted":
                roots = [root for root in self.genesis.anchors if sha256(root.key).digest() != record["key"]]
                self.genesis = self.genesis._replace(anchors=roots)

    def advance(self, leaf: int, record: dict) -> None:
        """Call it for each record but the first, which is dated by whoever wrote the genesis."""
        is_in_order = record["index"] >= self.index and record["time"] >= self.time
        self.index, self.time = record["index"], record["time"]
        if self.time // MINUTE > self.minutes[-1][0]:
            self.minutes.append((self.time // MINUTE, leaf))
        require(is_in_order, "its index or its time is before that of the previous record")

    def issuer(self, node: str, signer: Certificate) -> dict:
        """The member of this name, which must be allowed to sign under this certificate."""
        member = next((member for member in self.membership.members if member["id"] == node), None)
        require(member and signer.whole == self.renewed.get(node, member["issuingCertificate"]),
                "the signer's certificate is not the issuing certificate of a member")
        require(signer.key not in self.compromised, "the signer's key had been reported as compromised")
        return member

    def earlier_checkpoint(self, note: bytes, leaf: int) -> Checkpoint:
        checkpoint = read_checkpoint(note, self.genesis.cluster)
        require(checkpoint.size <= leaf and checkpoint.membership in self.memberships, "its checkpoint is not an earlier one")
        require_published(checkpoint, self.memberships[checkpoint.membership], one_stamp=True)
        return checkpoint

    def require_recent(self, checkpoint: Checkpoint) -> None:
        first = min(leaf for minute, leaf in self.minutes if minute >= self.time // MINUTE - 1)
        require(checkpoint.size >= first, "its checkpoint lacks records from before the previous minute")

    def _change_members(self, record: dict) -> None:
        order = self.member_orders.pop(record["order"], None)
        require(order, "the members changed without an order")
        self.membership = change_members(self.genesis, self.membership, self.used, order["command"], order["body"])
        self.memberships[self.membership.line()] = self.membership
        require(record["hash"] == self.membership.hash(), "the members are not those that were ordered")
