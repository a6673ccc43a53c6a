/**
 * The closed list of reasons for refusing a command (docs/reference/formats.md). A reason is never renamed or reused. A refused command only adds the
 * record of its refusal, which holds the reason but not its text, because programs may word the text differently.
 */

export const refusalReasons = {
  MALFORMED: 'The payload is no command, or a value in it is outside its range; use a matching program.',
  NODE_UNKNOWN:
    'The node that is named, or that proposed the command, is no member of the cluster; use one of its members.',
  NODE_IS_WITNESS: 'Only a full member in force measures and certifies; use such a node.',
  NOT_THE_MEASURING_NODE: 'Only the node that measured may confirm, issue or void its audit.',
  NOT_LABORATORY: 'The genesis of this cluster says that it is no laboratory.',
  MINUTES_NOT_SIGNED:
    'Everybody whom the minutes name must be registered staff, not suspended, and must sign them with their registered key.',
  DEVICE_UNKNOWN: 'No such device is registered.',
  REQUEST_REUSED: 'The session used this request number for another measurement; count up.',
  REQUEST_FORGOTTEN: 'The request number is below the session’s newest and no longer remembered; count up.',
  TOO_MANY_PENDING: 'The device has too many audits under way; wait until they are issued or void.',
  NOT_SIGNED_BY_NODE: 'The node in whose name this is said did not sign it with its log key.',
  SEAL_OUTDATED: 'The node signed this too many entries ago; it has to sign it anew.',
  NOT_SIGNED_BY_DEVICE:
    'The device did not sign this, for this very audit or order, with a key that it may use.',
  DEVICE_REPORT_NOT_ALLOWED:
    'The report of the device is not newer than its last one, is dated ahead, or exceeds the number allowed in an hour.',
  WRONG_AUDIT_METHOD:
    'This does not apply to how the device is audited: by token at a URL, or through the SDK or agent.',
  URL_NOT_ALLOWED: 'The URL is no http or https URL, or it contains a user name, a password or a fragment.',
  AUDIT_OVERTAKEN: 'Another audit of the device was recorded after this audit by token began.',
  CHECKPOINT_NOT_RECENT:
    'The tokens are not bound to a published checkpoint of the last two minutes; measure again.',
  DATED_AHEAD: 'The measurement is dated later than cluster time allows; measure again.',
  AUDIT_UNKNOWN: 'There is no such audit under way or among the device’s recent ones.',
  AUDIT_FINISHED: 'The audit already has its outcome.',
  NOT_CONFIRMED: 'The audit is not confirmed by a later clock sample of the run and epoch that measured.',
  CERTIFICATE_WRONG: 'The certificate is not the one over the committed facts by the node’s registered key.',
  STOP_UNKNOWN: 'No such stop order stands against the device.',
  ALREADY_STOPPED: 'A stop order already stands against the device.',
  NOT_STOPPED: 'No stop order stands against the device.',
  DEVICE_HELD: 'The device is held since a recovery; release it with taactl recovery release first.',
  NOT_HELD: 'None of these devices is held after a recovery.',
  STAFF_CHANGED:
    'The staff is no longer the one that the signer confirmed; run taactl recovery review and sign again.',
  SERVICE_SUSPENDED: 'The service of the site where the node stands is interrupted.',
  SERVICE_TERMINATED: 'The service ended for good.',
  NOTICE_TOO_SHORT:
    'Subscribers would be told later than the policy promises; begin later, or declare an emergency.',
  SCOPE_NOT_ALLOWED: 'Nothing like that can be interrupted.',
  NOT_INTERRUPTED: 'No such interruption of the service is planned or in force.',
  TOO_MANY_INTERRUPTIONS:
    'As many interruptions of the same scope are planned or in force as are allowed; end some.',
  SIGNER_UNKNOWN: 'The signer is not a registered administrator.',
  ALGORITHM_NOT_ALLOWED: 'The signature algorithm is not on the allow-list for commands.',
  SIGNATURE_INVALID: 'The statement is not signed by the signer’s registered key.',
  ROLE_NOT_ALLOWED: 'The signer’s role may not order this.',
  WRONG_CLUSTER: 'The statement was signed for another cluster.',
  EXPIRED: 'The statement’s expiry has passed in cluster time; sign a new one.',
  EXPIRY_TOO_FAR: 'The statement expires more than a day ahead; sign one with a shorter life.',
  NONCE_REUSED: 'Another statement with this nonce was seen; sign with a fresh nonce.',
  TOO_MANY_STATEMENTS: 'Too many signed statements are remembered; wait until some have expired.',
  DETAILS_MISMATCH: 'The detached body is not the one that the statement names.',
  ALREADY_REGISTERED: 'The identity or the device is already registered.',
  IDENTITY_NOT_ALLOWED: 'The identity is not taa://<this cluster>/client/<name>.',
  CREDENTIAL_EXISTS: 'The device already has this key.',
  CREDENTIAL_UNKNOWN: 'The device has no such key, or it is already in that state.',
  TOO_MANY_CREDENTIALS: 'The device has as many keys as are allowed.',
  POLICY_NOT_ALLOWED: 'The policy as a whole cannot be used.',
  POLICY_CHANGED: 'The policy was changed since the signer saw it; look again and sign anew.',
  LEAP_TABLE_INVALID: 'The file is no leap-seconds.list whose check word fits; fetch it again from IERS.',
  LEAP_MONTHS_INVALID:
    'An entry for several months covers 1 to 120 of them, and says that none has a leap second.',
  LEAP_TABLE_OLDER: 'A newer leap-seconds.list is approved already.',
  IMPORT_INVALID: 'The file cannot be used; fetch it again from where it is published.',
  MEMBER_UNKNOWN: 'No member of the cluster has this name.',
  NAME_OR_KEY_USED:
    'The name or a key belongs, or belonged, to another member; names and keys are used once.',
  MEMBER_NOT_ALLOWED: 'The member as described cannot be one.',
  NOT_A_STANDBY: 'Only a standby member is promoted.',
  TOO_FEW_SITES: 'The voters would stand at fewer sites than a published checkpoint must come from.',
  TOO_MANY_MEMBERS: 'The cluster has as many members as are allowed.',
  TOO_MANY_CHANGES: 'The members have changed as often as a receipt can carry.',
  RECOVERY_NOT_ALLOWED: 'The recovery is not signed by those who can allow it, or is for another place.',
  CHANGE_IN_PROGRESS: 'The last change of the members is not in force or not attested yet; wait for it.',
  TOO_FEW_REMAIN:
    'The change leaves fewer of the present voters than a checkpoint needs to attest it; add a voter first.',
  ATTESTATION_WRONG: 'The checkpoint does not attest the newest membership.',
  SITE_UNKNOWN: 'No full member is in force at this site, so that nobody could lead there.',
  VERSION_NOT_ALLOWED: 'The version is not the next one, or a node does not support it yet.',
  SIGNER_SUSPENDED: 'The signer is suspended; an administrator can restore them.',
  PERSON_UNKNOWN: 'Nobody is registered under this name.',
  PERSON_EXISTS: 'The name is, or was, somebody’s: names are used once and keep their role.',
  PERSON_NOT_ALLOWED: 'The name or the key cannot be a person’s.',
  ROOT_UNKNOWN: 'No root of the genesis has this key, or it is distrusted already.',
  ROOT_NEEDED: 'It is the last trusted root, or the issuing certificate of a member needs it.',
  KEY_USED: 'The key is, or was, somebody’s; make a new one.',
  OWN_AFFAIRS: 'Nobody permits themselves anything; another administrator orders it.',
  LAST_ADMINISTRATOR: 'The only administrator left cannot be suspended; appoint another one first.',
  ALREADY_SUSPENDED: 'The person is suspended already.',
  NOT_SUSPENDED: 'The person is not suspended.',
  TOO_MANY_DEVICES:
    'As many devices are registered as are allowed; deregister those that were never measured.',
  DEVICE_MEASURED: 'The device was measured, so that it stays on the register; stop it instead.',
  KEY_COMPROMISED: 'The key was reported as compromised, and is refused for ever; register a new one.',
  UNITS_CHANGED:
    'The device’s time-stamping units were changed since the signer saw them; look again and sign anew.',
  UNIT_OF_ANOTHER_SUBSCRIBER:
    'A device of another subscriber has a unit with this key. Hosts that share a unit must be registered with the same --subscriber; otherwise remove the unit there first.',
  GROUP_TOO_LARGE:
    'At most 32 devices can share time-stamping units. Give further hosts a unit of their own.',
  DEVICE_IN_GROUP:
    'The device has shared a time-stamping unit, and answers about the tokens of that unit need its records. Remove its units and stop it instead.',
  UNITS_INVALID: 'The detached body is no list of 1 to 32 certificates of time-stamping units.',
  SUBSCRIBER_CHANGED:
    'The details of the subscriber were changed since the signer saw them; look again and sign anew.',
  SUBSCRIBER_INVALID: 'The details are not name, language and contacts of a subscriber.',
  NOTHING_TO_ERASE:
    'No earlier name or contact of this subscriber is kept. Those in force are erased only once they were replaced or forgotten.',
  TOO_MANY_SUBSCRIBERS: 'As many subscribers have details as are allowed.',
  NOTICE_UNKNOWN: 'No such notice is owed to the subscriber.',
  PERIOD_NOT_ALLOWED: 'The period ends before it begins, or has passed.',
  ORDER_NOT_WAITING:
    'No such order waits for approval: it was carried out, rejected or withdrawn, or its time has passed.',
  SIGNED_ALREADY: 'The signer has signed this order already; somebody else approves it.',
  TOO_MANY_WAITING:
    'Too many orders wait for approval, or too much is attached to them; approve, reject or withdraw some.',
  TOO_FEW_APPROVERS:
    'Fewer people could approve the order than must, for nobody votes on an order about themselves; appoint somebody first.',
  ORDER_OVERTAKEN:
    'What the order would remove came into force after the order was given; look again and order anew.',
  CERTIFICATE_NOT_ALLOWED:
    'The certificate is not from a trusted root, not for a key in use, or would shorten a life.',
  ENTRY_NOT_ALLOWED: 'The entry of the register cannot be as it was ordered.',
  ENTRY_UNKNOWN: 'No such entry stands in the register, or not any more; the log still has it.',
  ENTRY_CLOSED: 'The entry is closed; open another one that belongs to it.',
  ENTRY_CHANGED: 'Somebody else changed the entry since the signer saw it; look again and sign anew.',
  REGISTER_FULL: 'As many entries are open, or documents kept, as are allowed.',
  DOCUMENT_UNKNOWN: 'No record names such a document, or it was erased already.',
  TOO_MANY_PEOPLE: 'As many people, keys or appointments are registered as are allowed.',
  SUBSCRIBER_UNKNOWN: 'No device is registered for this subscriber.',
  DOUBT_UNKNOWN: 'The cluster keeps no doubt with this number; taactl doubt list shows them.',
  DOUBT_NOT_ALLOWED: 'A doubt cannot be entered, corrected or withdrawn like this.',
  REPORT_NOT_DUE: 'The month is not over yet, or so long ago that its reports stay as they are.',
  REPORT_MADE: 'There is a report of this number already, or the one before it waits to be confirmed.',
  REPORT_OUTDATED: 'The report was not derived from a log that holds the one before it.',
  REPORT_UNKNOWN: 'The month has no report of this number.',
  COVERAGE_UNCHANGED: 'The device has made this choice about public evidence already.',
  COVERAGE_FULL: 'At most 64 devices can have public evidence; taactl coverage disable makes room.',
  COVERAGE_NOT_DUE: 'These are not the coverage statements of the day and the devices that are due.',
  REPORT_SAME_SITE: 'A report is confirmed by a node of another site than the one that made it.',
  REPORT_NOTE_TOO_LONG: 'A special note has some text, and at most 4,000 bytes.',
} as const;

export type RefusalReason = keyof typeof refusalReasons;

export interface CommandRefusal {
  readonly ok: false;
  readonly reason: RefusalReason;
  readonly detail: string;
}

/** A command that took effect, now or earlier. `leaf` is its record, null if it makes none. */
export interface CommandAccepted {
  readonly ok: true;
  readonly leaf: number | null;
}

export type CommandOutcome = CommandAccepted | CommandRefusal;

export const accept = (leaf: number | null): CommandAccepted => ({ ok: true, leaf });

export const refuse = (reason: RefusalReason, detail: string = refusalReasons[reason]): CommandRefusal => ({
  ok: false,
  reason,
  detail,
});
