"""The table of orders (access.md, "Who may give which order"), with what whole-log.md adds to it."""

from typing import NamedTuple

from genesis import PEOPLE

ADMIN = ("admin",)
OPERATORS = ("admin", "operator")
OFFICERS = ("admin", "security-officer")
STAFF = ("admin", "operator", "security-officer")
ONE, ROUTINE, PERMITS = "one", "routine", "permits"
VARIES = "varies"  # the class depends on state that only taactl follows


class OrderRule(NamedTuple):
    record_type: str
    roles: tuple[str, ...]
    approval: str
    implied: dict[str, str | None] = {}  # fields of the record that follow from the name of the order
    not_repeated: tuple[str, ...] = ()  # fields of the body that the record does not have under that name
    roles_for_others: tuple[str, ...] | None = None  # who may give it about another person


ORDERS = {
    "registerClient": OrderRule("registration", OPERATORS, ROUTINE, {"method": None}, ("identity",)),
    "registerTokenClient": OrderRule("registration", OPERATORS, ROUTINE, {"method": "token"}, ("identity", "url")),
    "deregisterClient": OrderRule("deregistration", ADMIN, ROUTINE),
    "setDevicePolicy": OrderRule("devicePolicy", OPERATORS, PERMITS),
    "setCoverage": OrderRule("coverageChoice", OPERATORS, PERMITS),
    "setTokenQuota": OrderRule("tokenQuota", OPERATORS, PERMITS),
    "setListPublication": OrderRule("listPublication", OPERATORS, PERMITS),
    "setTokenUrl": OrderRule("tokenUrl", OPERATORS, PERMITS),
    "stopClient": OrderRule("stopOrder", STAFF, ONE),
    "releaseClient": OrderRule("stopRelease", ADMIN, PERMITS),
    "releaseHeld": OrderRule("holdRelease", ADMIN, PERMITS),
    "suspendService": OrderRule("serviceSuspended", STAFF, ONE),
    "resumeService": OrderRule("serviceResumed", ADMIN, PERMITS),
    "terminateService": OrderRule("serviceTerminated", ADMIN, PERMITS),
    "closeService": OrderRule("serviceClosed", ADMIN, PERMITS),
    "addCredential": OrderRule("credential", OFFICERS, PERMITS, {"change": "added"}),
    "suspendCredential": OrderRule("credential", OFFICERS, ONE, {"change": "suspended"}),
    "restoreCredential": OrderRule("credential", OFFICERS, PERMITS, {"change": "restored"}),
    "revokeCredential": OrderRule("credential", OFFICERS, ONE, {"change": "compromised"}),
    "registerUnits": OrderRule("units", OPERATORS, ROUTINE),
    "setSubscriber": OrderRule("subscriber", OPERATORS, ROUTINE),
    "eraseSubscriber": OrderRule("subscriberErased", OFFICERS, PERMITS),
    "sendNotice": OrderRule("noticeOrder", OPERATORS, ROUTINE),
    "setNoticeText": OrderRule("noticeText", OPERATORS, ROUTINE),
    "noteForReport": OrderRule("reportNote", OPERATORS, ROUTINE),
    "compromiseKey": OrderRule("keyCompromised", OFFICERS, ONE),
    "distrustRoot": OrderRule("rootDistrusted", ADMIN, PERMITS),
    "recordKeyLoss": OrderRule("keyLost", OFFICERS, PERMITS),
    "recordCeremony": OrderRule("keyCeremony", STAFF, ONE),
    "setClusterPolicy": OrderRule("clusterPolicy", ADMIN, PERMITS, not_repeated=("basedOn", "change")),
    "raiseVersion": OrderRule("versionRaised", ADMIN, PERMITS),
    "releaseClock": OrderRule("clockRelease", ADMIN, PERMITS),
    "approveLeapTable": OrderRule("leapTable", ADMIN, PERMITS),
    "enterLeap": OrderRule("leapEntry", OPERATORS, PERMITS),
    "importCommonView": OrderRule("commonView", OPERATORS, ROUTINE),
    "importCircularT": OrderRule("circularT", OPERATORS, ROUTINE),
    "addNode": OrderRule("membershipOrder", ADMIN, PERMITS, {"order": "addNode"}, ("member",)),
    "removeNode": OrderRule("membershipOrder", ADMIN, PERMITS, {"order": "removeNode"}, ("node",)),
    "replaceNode": OrderRule("membershipOrder", ADMIN, PERMITS, {"order": "replaceNode"}, ("node", "member")),
    "promoteNode": OrderRule("membershipOrder", ADMIN, PERMITS, {"order": "promoteNode"}, ("node",)),
    "recoverCluster": OrderRule("recovery", ADMIN, ONE, not_repeated=("node", "incarnation")),
    "renewIssuer": OrderRule("issuerRenewed", ADMIN, PERMITS, not_repeated=("node",)),
    "preferSite": OrderRule("sitePreference", ADMIN, ROUTINE),
    "registerPerson": OrderRule("person", ADMIN, PERMITS, {"act": "registered"}),
    "registerSubscriberPerson": OrderRule("person", ADMIN, PERMITS, {"act": "registered", "role": "subscriber"}),
    "suspendPerson": OrderRule("person", PEOPLE, VARIES, {"act": "suspended"}, roles_for_others=OFFICERS),
    "restorePerson": OrderRule("person", ADMIN, PERMITS, {"act": "restored"}),
    "rotatePerson": OrderRule("person", PEOPLE, PERMITS, {"act": "rotated"}, roles_for_others=ADMIN),
    "setPersonTlsKey": OrderRule("personTlsKey", PEOPLE, PERMITS, roles_for_others=ADMIN),
    "approveOrder": OrderRule("orderVote", PEOPLE, ONE, {"vote": "approved"}),
    "rejectOrder": OrderRule("orderVote", PEOPLE, ONE, {"vote": "rejected"}),
    "withdrawOrder": OrderRule("orderVote", PEOPLE, ONE, {"vote": "withdrawn"}),
    "openEntry": OrderRule("entryOpened", STAFF, VARIES),
    "changeEntry": OrderRule("entryChanged", STAFF, VARIES, not_repeated=("kind",)),
    "closeEntry": OrderRule("entryClosed", STAFF, VARIES, not_repeated=("kind",)),
    "eraseDocument": OrderRule("documentErased", OFFICERS, PERMITS),
    "addDoubt": OrderRule("doubtAdded", OFFICERS, PERMITS, not_repeated=("node",)),
    "correctDoubt": OrderRule("doubtCorrected", OFFICERS, PERMITS),
    "confirmDoubt": OrderRule("doubtCorrected", OFFICERS, ONE),
    "withdrawDoubt": OrderRule("doubtWithdrawn", OFFICERS, PERMITS),
    "enterDoubts": OrderRule("doubtsEntered", OFFICERS, PERMITS),
}
ORDER_TYPES = {rule.record_type for rule in ORDERS.values()} | {"orderProposed"}
