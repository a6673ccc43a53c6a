"""Following the members from the genesis: each change is ordered by an administrator and attested by a checkpoint."""

from typing import NamedTuple

import cbor
import ed25519
import keys
from checkpoint import Checkpoint, read_checkpoint, require_published
from errors import Malformed, Refused
from genesis import MEMBER, Genesis, require_person
from membership import Membership, change_members, first_membership, names_and_keys

ORDER = {"statement": bytes, "signature": bytes, "signer": str, "algorithm": str}
STATEMENT = {"v": int, "cluster": str, "nonce": bytes, "expires": int, "command": str, "body": dict}
NEW_MEMBER = MEMBER | {"tlsKey": bytes, "address": str}
CHANGES = {
    "addNode": {"member": dict},
    "removeNode": {"node": str, "reason": str},
    "replaceNode": {"node": str, "member": dict, "reason": str},
    "promoteNode": {"node": str},
    "recoverCluster": {"node": str, "incarnation": bytes, "lastIndex": int, "lastTerm": int, "reason": str},
}
APPOINTMENTS = {
    "registerPerson": {"name": str, "role": str, "spki": bytes},
    "rotatePerson": {"name": str, "spki": bytes, "reason": str},
}


class Order(NamedTuple):
    command: str
    body: dict


class MembershipChain:
    """The state of a walk along the changes."""

    def __init__(self, genesis: Genesis):
        self.genesis = genesis
        self.people = dict(genesis.people)
        self.used_person_keys = {person["spki"] for person in genesis.people.values()}
        self.membership = first_membership(genesis)
        self.used = set().union(*map(names_and_keys, genesis.members))
        self.unattested: Membership | None = None  # what was in force before a change without a checkpoint
        self.size = 0  # of the last checkpoint in the chain
        self.recoveries: list[int] = []  # `lastIndex` of each

    def follow(self, steps: list) -> None:
        if not 1 <= len(steps) <= 255:
            raise Malformed("no changes, or too many")
        for step in steps:
            self._take(step)

    def require_published(self, checkpoint: Checkpoint, measured_by: str | None = None, one_stamp: bool = False):
        """Checks a checkpoint against the last membership and, until its change is attested, the one before."""
        if checkpoint.membership != self.membership.line():
            raise Refused("OTHER_MEMBERS", "the checkpoint states another membership")
        lines = require_published(checkpoint, self.membership, measured_by, one_stamp)
        if self.unattested:
            require_published(checkpoint, self.unattested, measured_by, one_stamp)
        return lines

    def _take(self, step: dict) -> None:
        recovers = isinstance(step, dict) and "allowed" in step
        note = step.get("note") if isinstance(step, dict) else None
        cbor.record(step, ORDER | {"note": type(note)}, {"people": list, "allowed": list})
        if len(step.get("people", [])) > 64:
            raise Malformed("too many appointments between two changes")
        for order in step.get("people", []):
            self._appoint(cbor.record(order, ORDER))
        order = self._read_order(step, CHANGES)
        if recovers != (order.command == "recoverCluster"):
            raise Malformed("only a recovery is allowed by members")
        if recovers:
            if len(order.body["incarnation"]) != 16 or min(order.body["lastIndex"], order.body["lastTerm"]) < 0:
                raise Malformed("a recovery for an impossible place")
            self._require_allowed(step["statement"], step["allowed"])
            self.recoveries.append(order.body["lastIndex"])
        elif self.unattested:
            raise Malformed("a change before the last one was attested")
        old = self.membership
        if "member" in order.body:
            cbor.record(order.body["member"], NEW_MEMBER)
        self.membership = change_members(self.genesis, old, self.used, *order)
        self.unattested = None if recovers else old
        if note is not None:
            self._attest(read_checkpoint(note, self.genesis.cluster))

    def _attest(self, checkpoint: Checkpoint) -> None:
        if checkpoint.size <= self.size:
            raise Malformed("the sizes of the checkpoints do not increase")
        self.require_published(checkpoint, one_stamp=True)
        self.size, self.unattested = checkpoint.size, None

    def _read_order(self, order: dict, commands: dict) -> Order:
        """Checks that an administrator has signed the order for this cluster."""
        signer = self.people.get(order["signer"])
        if signer is None or signer["role"] != "admin" or order["algorithm"] != keys.own_algorithm(signer["spki"]) or \
                not keys.verify(signer["spki"], order["algorithm"], b"taa command v1\0" + order["statement"],
                                order["signature"]):
            raise Malformed("an order is not signed by an administrator")
        statement = cbor.record(cbor.decode(order["statement"]), STATEMENT)
        if (statement["v"], statement["cluster"], len(statement["nonce"])) != (1, self.genesis.cluster, 16) or \
                statement["command"] not in commands:
            raise Malformed("an order for another cluster, or of another kind")
        return Order(statement["command"], cbor.record(statement["body"], commands[statement["command"]]))

    def _appoint(self, order: dict) -> None:
        """Takes in that somebody became an administrator, or that an administrator got a new key."""
        command, body = self._read_order(order, APPOINTMENTS)
        known = self.people.get(body["name"])
        person = body if command == "registerPerson" else {**(known or {}), "spki": body["spki"]}
        if (known is None) != (command == "registerPerson") or person["role"] != "admin" or \
                body["spki"] in self.used_person_keys:
            raise Malformed("an appointment that the rules about people do not allow")
        require_person(person)
        self.used_person_keys.add(body["spki"])
        self.people[body["name"]] = person

    def _require_allowed(self, statement: bytes, allowed: list) -> None:
        """Checks that those who attest checkpoints have allowed a recovery."""
        memberships = [one for one in (self.membership, self.unattested) if one]
        voters = {voter["id"]: voter for one in memberships for voter in one.voters()}
        signers = set()
        for item in allowed:
            node, signature = cbor.record(item, {"node": str, "signature": bytes}).values()
            if node not in voters or not ed25519.verify(
                    voters[node]["logKey"], b"taa recovery v1\0" + statement, signature):
                raise Malformed("a member's signature under a recovery is wrong")
            signers.add(node)
        for one in memberships:
            agreeing = [voter for voter in one.voters() if voter["id"] in signers]
            if len(agreeing) < one.quorum or len({voter["site"] for voter in agreeing}) < one.distinct_sites:
                raise Malformed("too few members have allowed a recovery")
