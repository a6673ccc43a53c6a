"""Memberships: who signs checkpoints, and how an order turns one membership into the next."""

import base64
from hashlib import sha256
from typing import NamedTuple

import cbor
from errors import Refused
from genesis import Genesis, require_member


class Membership(NamedTuple):
    cluster: str
    version: int  # changes since the birth of the cluster
    members: list[dict]
    quorum: int
    distinct_sites: int

    def voters(self) -> list[dict]:
        return [member for member in self.members if member["kind"] != "standby"]

    def line(self) -> str:
        """The fourth line of the checkpoints under this membership."""
        return f"members {self.version} {base64.b64encode(self.hash()).decode()}\n" if self.version else ""

    def hash(self) -> bytes:
        content = {"v": 1, "clusterId": self.cluster, "version": self.version, "members": self.members,
                   "quorum": self.quorum, "distinctSites": self.distinct_sites}
        return sha256(cbor.encode(content)).digest()


def first_membership(genesis: Genesis) -> Membership:
    members = [{**member, "tlsKey": None, "address": ""} for member in genesis.members]
    return Membership(genesis.cluster, 0, members, genesis.quorum, genesis.distinct_sites)


def change_members(genesis: Genesis, old: Membership, used: set, command: str, body: dict) -> Membership:
    """The membership that an administrator's order makes of the `old` one.

    `used` are all names and keys that members ever had; those of a new member are added.
    """
    members = list(old.members)
    if command == "recoverCluster":
        survivor = members[_position(members, body["node"])]
        if survivor["kind"] == "witness":
            raise _not_a_change("a witness cannot continue alone")
        return Membership(old.cluster, old.version + 1, [{**survivor, "kind": "full"}], 1, 1)
    if command in ("removeNode", "replaceNode"):
        members.pop(_position(members, body["node"]))
    if command in ("addNode", "replaceNode"):
        _require_unused(body["member"], used)
        require_member(genesis.cluster, body["member"], kinds=("full", "witness", "standby"))
        members.append(body["member"])
    if command == "promoteNode":
        place = _position(members, body["node"])
        if members[place]["kind"] != "standby":
            raise _not_a_change("only a standby is promoted")
        members[place] = {**members[place], "kind": "full"}
    return _with_thresholds(genesis, old, members)


def names_and_keys(member: dict) -> set:
    return {member["id"], member["issuingKey"], member["logKey"]}


def _with_thresholds(genesis: Genesis, old: Membership, members: list[dict]) -> Membership:
    new = Membership(old.cluster, old.version + 1, members, 0, 0)
    voters, born = len(new.voters()), len(genesis.members)
    sites = len({voter["site"] for voter in new.voters()})
    # After a recovery the required sites grow again up to the value of the genesis.
    distinct_sites = min(genesis.distinct_sites, max(old.distinct_sites, sites))
    if not 0 < voters or sites < distinct_sites or len(members) > 16:
        raise _not_a_change("too few sites, or too many members")
    beyond_majority = genesis.quorum - (born // 2 + 1)
    quorum = min(voters, max(voters // 2 + 1 + beyond_majority, distinct_sites))
    return new._replace(quorum=quorum, distinct_sites=distinct_sites)


def _position(members: list[dict], node: str) -> int:
    for position, member in enumerate(members):
        if member["id"] == node:
            return position
    raise _not_a_change(f"{node} is no member")


def _require_unused(member: dict, used: set) -> None:
    if used & names_and_keys(member):
        raise _not_a_change("a name or a key is used twice")
    used |= names_and_keys(member)


def _not_a_change(detail: str) -> Refused:
    return Refused("MEMBERS_NOT_PROVEN", detail)
