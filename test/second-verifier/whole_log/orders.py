"""Orders: who signed them, whether they were allowed to, and whether enough people approved ("Orders")."""

from dataclasses import dataclass
from hashlib import sha256

import cbor
import keys
from errors import require
from genesis import PEOPLE, Genesis
from membership_chain import STATEMENT
from statement import SECOND
from whole_log.archive import Bodies

DAY = 86_400 * SECOND
ADMIN, OPERATORS, OFFICERS = ("admin",), ("admin", "operator"), ("admin", "security-officer")
ALL_BUT_AUDITORS = ("admin", "operator", "security-officer")

# The table of access.md: the roles, the class of approval, and the type of record of each order. The class is None
# where one signature is enough, or where only taactl knows the number.
TABLE = [
    (ADMIN, "permits", {
        "releaseClient": "stopRelease", "resumeService": "serviceResumed", "terminateService": "serviceTerminated",
        "setClusterPolicy": "clusterPolicy", "releaseClock": "clockRelease", "approveLeapTable": "leapTable",
        "addNode": "membershipOrder", "removeNode": "membershipOrder", "replaceNode": "membershipOrder",
        "promoteNode": "membershipOrder", "renewIssuer": "issuerRenewed", "raiseVersion": "versionRaised",
        "registerPerson": "person", "registerSubscriberPerson": "person", "restorePerson": "person",
        "releaseHeld": "holdRelease", "distrustRoot": "rootDistrusted"}),
    (ADMIN, "routine", {"deregisterClient": "deregistration", "preferSite": "sitePreference"}),
    (ADMIN, None, {"recoverCluster": "recovery"}),
    (OPERATORS, "permits", {"setDevicePolicy": "devicePolicy", "enterLeap": "leapEntry", "setTokenUrl": "tokenUrl"}),
    (OPERATORS, "routine", {
        "registerClient": "registration", "registerTokenClient": "registration", "registerUnits": "units",
        "setSubscriber": "subscriber", "sendNotice": "noticeOrder", "setNoticeText": "noticeText",
        "importCommonView": "commonView", "importCircularT": "circularT", "noteForReport": "reportNote"}),
    (OFFICERS, "permits", {
        "addCredential": "credential", "restoreCredential": "credential", "eraseDocument": "documentErased",
        "eraseSubscriber": "subscriberErased", "correctDoubt": "doubtCorrected", "withdrawDoubt": "doubtWithdrawn",
        "enterDoubts": "doubtsEntered"}),
    (OFFICERS, None, {
        "suspendCredential": "credential", "revokeCredential": "credential", "compromiseKey": "keyCompromised"}),
    (ALL_BUT_AUDITORS, None, {
        "stopClient": "stopOrder", "suspendService": "serviceSuspended", "recordCeremony": "keyCeremony",
        "openEntry": "entryOpened", "changeEntry": "entryChanged", "closeEntry": "entryClosed"}),
    (PEOPLE, "permits", {"rotatePerson": "person", "setPersonTlsKey": "personTlsKey"}),
    (PEOPLE, None, {
        "suspendPerson": "person", "approveOrder": "orderVote", "rejectOrder": "orderVote", "withdrawOrder": "orderVote"}),
]
ORDERS = {name: (roles, approval, type_) for roles, approval, types in TABLE for name, type_ in types.items()}
SIGNED_TYPES = {type_ for _, _, type_ in ORDERS.values()} | {"orderProposed"}
CAUSES = {"stopOrder": {"service", "recovery"}, "stopRelease": {"service", "recovery"}, "credential": {"extends"}}
ROLES_FOR_OTHERS = {"rotatePerson": ADMIN, "setPersonTlsKey": ADMIN, "suspendPerson": OFFICERS}
NOT_REPEATED = {"node", "member", "incarnation", "identity", "url", "basedOn",
                "setClusterPolicy.change", "changeEntry.kind", "closeEntry.kind"}
IMPLIED = {
    "addCredential": {"change": "added"}, "suspendCredential": {"change": "suspended"},
    "restoreCredential": {"change": "restored"}, "revokeCredential": {"change": "compromised"},
    "approveOrder": {"vote": "approved"}, "rejectOrder": {"vote": "rejected"}, "withdrawOrder": {"vote": "withdrawn"},
    "registerClient": {"method": None}, "registerTokenClient": {"method": "token"},
}
ONE_SIGNATURE = {"signatures": 1, "roles": ADMIN}


@dataclass
class Person:
    role: str
    spki: bytes
    suspended: bool = False
    unconfirmed: bool = False


@dataclass
class Proposal:
    record: dict
    about: str | None  # the person whom the order names
    signers: set[str]
    approved_in: int | None = None  # the index of the log entry


class Orders:
    def __init__(self, genesis: Genesis, bodies: Bodies):
        self.cluster, self.bodies = genesis.cluster, bodies
        self.people = {name: Person(person["role"], person["spki"]) for name, person in genesis.people.items()}
        self.given: set[bytes] = set()  # the hashes of all statements so far
        self.proposals: dict[int, Proposal] = {}  # by leaf

    def take(self, leaf: int, record: dict, approvals: dict) -> dict | None:
        """Returns the order that takes effect with this record; None if none does, or its detached body is missing."""
        type_ = record["type"]
        if type_ == "orderLapsed":
            require(self.proposals.pop(record["proposal"], None), "no such order is waiting")
        if type_ not in SIGNED_TYPES or record.keys() & CAUSES.get(type_, set()):
            return None
        data = record["statement"] if "statement" in record else self.bodies.read(record["statementHash"])
        order = None if data is None else self._read_signed(record, data)
        if type_ == "orderProposed":
            return self._propose(leaf, record, order)
        if order is None:
            return None
        _require_repeated(record, order)
        signatures = 1
        if "proposal" in record and type_ != "orderVote":
            proposal = self.proposals.pop(record["proposal"], None)
            require(proposal and (proposal.record["waiting"], proposal.approved_in) == (order["hash"], record["index"]),
                    "the order is not one that was just approved")
            signatures = len(proposal.signers)
        else:
            self._require_fresh(record, order)
        require(signatures >= self._signatures_needed(order, record["signer"], approvals), "the order lacks an approval")
        if type_ == "orderVote":
            self._vote(record, approvals)
        if type_ == "person":
            self._change_person(order["command"], order["body"], record.get("unconfirmed") is True)
        return order

    def _read_signed(self, record: dict, data: bytes) -> dict:
        signer = self.people.get(record["signer"])
        require(signer and keys.verify(signer.spki, record["algorithm"], b"taa command v1\0" + data, record["signature"]),
                "the order is not signed with the key of its signer")
        order = cbor.record(cbor.decode(data), STATEMENT)
        require((order["v"], order["cluster"]) == (1, self.cluster), "the order is for another cluster")
        roles = ORDERS[order["command"]][0]
        if order["body"].get("name") != record["signer"] and record["type"] != "orderProposed":
            roles = ROLES_FOR_OTHERS.get(order["command"], roles)
        require(signer.role in roles, "the signer's role does not permit the order")
        require(not signer.suspended or signer.unconfirmed and record["type"] == "orderVote", "the signer is suspended")
        return order | {"hash": sha256(data).digest()}

    def _require_fresh(self, record: dict, order: dict) -> None:
        delayed = record["type"] == "stopOrder" and record.get("happened")
        require(order["hash"] not in self.given or delayed and "extends" in record, "the order was recorded before")
        self.given.add(order["hash"])
        given = max(delayed["earliest"], record["time"] - DAY) if delayed else record["time"]
        require(given < order["expires"], "the order had expired")

    def _signatures_needed(self, order: dict, signer: str, approvals: dict) -> int:
        rule = approvals.get(ORDERS[order["command"]][1], ONE_SIGNATURE)
        restored = order["body"]["name"] if order["command"] == "restorePerson" else None
        others = sum(person.role in rule["roles"] and (not person.suspended or person.unconfirmed)
                     for name, person in self.people.items() if name not in (signer, restored))
        return min(rule["signatures"], 1 + others)

    def _propose(self, leaf: int, record: dict, order: dict | None) -> None:
        self.proposals[leaf] = Proposal(record, order and order["body"].get("name"), {record["signer"]})
        require(record["until"] == record["time"] + 7 * DAY, "the order does not wait for seven days")
        if order is not None:
            require((record["command"], record["waiting"]) == (order["command"], order["hash"]), "another order was signed")
            self._require_fresh(record, order)

    def _vote(self, record: dict, approvals: dict) -> None:
        name, proposal = record["signer"], self.proposals.get(record["proposal"])
        require(proposal and proposal.approved_in is None and proposal.record["waiting"] == record["waiting"] and
                record["time"] < proposal.record["until"], "no such order is waiting")
        require((record["vote"] == "withdrawn") == (name == proposal.record["signer"]), "only the proposer withdraws")
        require(proposal.about or not self.people[name].suspended, "the signer is suspended")
        if record["vote"] != "approved":
            del self.proposals[record["proposal"]]
            return
        approval = ORDERS[proposal.record["command"]][1]
        require(name != proposal.about and name not in proposal.signers and
                (approval is None or self.people[name].role in approvals.get(approval, ONE_SIGNATURE)["roles"]),
                "the signer may not approve this order")
        proposal.signers.add(name)
        if "missing" not in record:
            proposal.approved_in = record["index"]

    def _change_person(self, command: str, body: dict, unconfirmed: bool) -> None:
        person = self.people.get(body["name"])
        require((person is None) == command.startswith("register"), "the name is unknown, or is registered twice")
        if person is None:
            self.people[body["name"]] = Person(body.get("role", "subscriber"), body["spki"])
        elif command == "rotatePerson":
            person.spki = body["spki"]
        else:
            person.suspended, person.unconfirmed = command == "suspendPerson", unconfirmed


def _require_repeated(record: dict, order: dict) -> None:
    command, body = order["command"], order["body"]
    require(record["type"] == ORDERS[command][2], f"the order {command} writes another type of record")
    expected = {name: value for name, value in body.items() if not {name, f"{command}.{name}"} & NOT_REPEATED}
    if command == "renewIssuer":
        expected["renewed"] = body["node"]
    for name, value in (expected | IMPLIED.get(command, {})).items():
        require(record.get(name) == value, f"its {name} is not the one that was ordered")
