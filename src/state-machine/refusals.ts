/**
 * The closed list of reasons for refusing a command (docs/reference/formats.md). A reason is never renamed or reused. A refused command only adds the
 * record of its refusal, which holds the reason but not its text, because programs may word the text differently.
 */

export const refusalReasons = {
  MALFORMED:
    'The payload is not a command, or one of its values is out of range; use a program of the same release as the nodes.',
  NODE_UNKNOWN:
    'The node that is named, or that proposed the command, is not a member of the cluster; use one of its members.',
  NODE_IS_WITNESS: 'Only an active full member can measure and certify; use such a node.',
  NOT_THE_MEASURING_NODE: 'Only the node that measured may confirm, issue or void its audit.',
  NOT_LABORATORY: 'This command is only for laboratories, and this cluster is not one.',
  MINUTES_NOT_SIGNED:
    'Everybody whom the minutes name must be registered staff, not suspended, and must sign them with their registered key.',
  DEVICE_UNKNOWN: 'No such device is registered.',
  REQUEST_REUSED: 'The session has used this request number for another measurement; use a higher number.',
  REQUEST_FORGOTTEN: 'The request number is too old for this session; use a higher number.',
  TOO_MANY_PENDING: 'The device has too many audits under way; wait until they are issued or void.',
  NOT_SIGNED_BY_NODE: 'The command is not signed with the log key of the node that it names.',
  SEAL_OUTDATED: 'The node’s signature on this command is too old; the node must sign it again.',
  NOT_SIGNED_BY_DEVICE:
    'The device did not sign this for the audit or order in question, or used a key that is not accepted.',
  DEVICE_REPORT_NOT_ALLOWED:
    'The report of the device is not newer than its last one, is dated ahead, or exceeds the number allowed in an hour.',
  WRONG_AUDIT_METHOD:
    'This does not apply to how the device is audited: by token at a URL, or through the SDK or agent.',
  URL_NOT_ALLOWED:
    'The URL must use http or https, and must not contain a user name, a password or a fragment.',
  AUDIT_OVERTAKEN: 'Another audit of the device was recorded after this audit by token began.',
  CHECKPOINT_NOT_RECENT:
    'The tokens are not bound to a published checkpoint of the last two minutes; measure again.',
  DATED_AHEAD: 'The measurement is dated later than cluster time allows; measure again.',
  AUDIT_UNKNOWN: 'There is no such audit under way or among the device’s recent ones.',
  AUDIT_FINISHED: 'The audit already has its outcome.',
  NOT_CONFIRMED: 'The audit is not confirmed by a later clock sample of the run and epoch that measured.',
  CERTIFICATE_WRONG:
    'The certificate does not match the committed measurement, or is not signed with the node’s registered key.',
  STOP_UNKNOWN: 'The device has no such stop order.',
  ALREADY_STOPPED: 'The device is already stopped.',
  NOT_STOPPED: 'The device is not stopped.',
  DEVICE_HELD: 'The device has been held since a recovery; release it with taactl recovery release first.',
  NOT_HELD: 'None of these devices is held after a recovery.',
  STAFF_CHANGED:
    'The staff is no longer the one that the signer confirmed; run taactl recovery review and sign again.',
  SERVICE_SUSPENDED: 'The service is interrupted at this node’s site.',
  SERVICE_TERMINATED: 'The service has been terminated permanently.',
  NOT_READY_TO_CLOSE: 'The cluster cannot close yet; the same command with --dry-run lists what is missing.',
  CLUSTER_CLOSED: 'The cluster is closed for good, and accepts only anchors, erasures and new doubts.',
  NOTICE_TOO_SHORT:
    'Subscribers would be told later than the policy promises; begin later, or declare an emergency.',
  SCOPE_NOT_ALLOWED:
    'The service cannot be interrupted for this scope; name a site, a subscriber, a device or the whole service.',
  NOT_INTERRUPTED: 'No such interruption of the service is planned or in force.',
  TOO_MANY_INTERRUPTIONS:
    'The limit of planned and current interruptions for this scope is reached; end one with taactl service resume.',
  SIGNER_UNKNOWN: 'The signer is not a registered administrator.',
  ALGORITHM_NOT_ALLOWED: 'The signature algorithm is not on the allow-list for commands.',
  SIGNATURE_INVALID: 'The statement is not signed by the signer’s registered key.',
  ROLE_NOT_ALLOWED: 'The signer’s role is not allowed to give this order.',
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
  TOO_MANY_CREDENTIALS: 'The device has reached its limit of keys.',
  POLICY_NOT_ALLOWED: 'The policy as a whole cannot be used.',
  POLICY_CHANGED: 'The policy has changed since the signer saw it; review it and sign again.',
  LEAP_TABLE_INVALID:
    'The file is not a leap-seconds.list with a correct checksum; fetch it again from IERS.',
  LEAP_MONTHS_INVALID:
    'An entry for several months must cover 1 to 120 months, none of which has a leap second.',
  LEAP_TABLE_OLDER: 'A newer leap-seconds.list is approved already.',
  IMPORT_INVALID: 'The file cannot be used; fetch it again from where it is published.',
  MEMBER_UNKNOWN: 'No member of the cluster has this name.',
  NAME_OR_KEY_USED: 'Another member has or had this name or one of these keys; use a new name and new keys.',
  MEMBER_NOT_ALLOWED: 'The member’s name, site, keys or certificate cannot be used.',
  NOT_A_STANDBY: 'Only a standby member can be promoted.',
  TOO_FEW_SITES:
    'The remaining voters would be at too few sites to publish a checkpoint; add a voter at another site first.',
  TOO_MANY_MEMBERS: 'The cluster has reached its limit of members; remove one first.',
  TOO_MANY_CHANGES: 'The cluster has reached its limit of membership changes.',
  RECOVERY_NOT_ALLOWED:
    'The recovery lacks the required signatures, or was ordered for another node or another end of the log.',
  CHANGE_IN_PROGRESS: 'The last change of the members is not in force or not attested yet; wait for it.',
  TOO_FEW_REMAIN:
    'The change leaves fewer of the present voters than a checkpoint needs to attest it; add a voter first.',
  ATTESTATION_WRONG: 'The checkpoint does not attest the newest membership.',
  SITE_UNKNOWN: 'This site has no active full member that could lead.',
  VERSION_NOT_ALLOWED: 'The version is not the next one, or a node does not support it yet.',
  SIGNER_SUSPENDED: 'The signer is suspended; an administrator can restore them.',
  PERSON_UNKNOWN: 'Nobody is registered under this name.',
  PERSON_EXISTS: 'This name is or was registered; choose another, because names are never reused.',
  PERSON_NOT_ALLOWED: 'This name or key cannot be registered for a person.',
  ROOT_UNKNOWN: 'No root of the genesis has this key, or it is distrusted already.',
  ROOT_NEEDED: 'It is the last trusted root, or the issuing certificate of a member needs it.',
  KEY_NOT_RETIRED:
    'No key with this SHA-256 was replaced or reported as compromised; put the new key in force first.',
  KEY_USED: 'This key is or was registered for somebody; make a new one.',
  OWN_AFFAIRS: 'You cannot give this order about yourself; ask another administrator.',
  LAST_ADMINISTRATOR: 'The only administrator left cannot be suspended; appoint another one first.',
  ALREADY_SUSPENDED: 'The person is suspended already.',
  NOT_SUSPENDED: 'The person is not suspended.',
  TOO_MANY_DEVICES:
    'The cluster has reached its limit of devices; deregister those that were never measured.',
  DEVICE_MEASURED: 'A device that has been measured cannot be deregistered; stop it instead.',
  KEY_COMPROMISED: 'The key was reported as compromised, and is refused for ever; register a new one.',
  UNITS_CHANGED:
    'The device’s time-stamping units have changed since the signer saw them; review them and sign again.',
  UNIT_OF_ANOTHER_SUBSCRIBER:
    'A device of another subscriber has a unit with this key. Hosts that share a unit must be registered with the same --subscriber; otherwise remove the unit there first.',
  GROUP_TOO_LARGE:
    'At most 32 devices can share time-stamping units. Give further hosts a unit of their own.',
  DEVICE_IN_GROUP:
    'The device has shared a time-stamping unit, and answers about the tokens of that unit need its records. Remove its units and stop it instead.',
  UNITS_INVALID: 'The order must carry 1 to 32 certificates of time-stamping units.',
  SUBSCRIBER_CHANGED:
    'The subscriber’s details have changed since the signer saw them; review them and sign again.',
  SUBSCRIBER_INVALID: 'A subscriber’s details must consist of a name, a language and contacts.',
  NOTHING_TO_ERASE:
    'The subscriber has no former name or contact to erase. Replace or remove the current ones first.',
  TOO_MANY_SUBSCRIBERS: 'The cluster has reached its limit of subscribers with details.',
  NOTICE_UNKNOWN: 'No such notice is waiting for the subscriber.',
  PERIOD_NOT_ALLOWED: 'The period ends before it begins, or has passed.',
  ORDER_NOT_WAITING:
    'No such order waits for approval: it was carried out, rejected or withdrawn, or its time has passed.',
  SIGNED_ALREADY: 'The signer has already signed this order; another person must approve it.',
  TOO_MANY_WAITING:
    'Too many orders wait for approval, or too much is attached to them; approve, reject or withdraw some.',
  TOO_FEW_APPROVERS:
    'Too few people can approve this order, because nobody votes on an order about themselves; appoint another person first.',
  ORDER_OVERTAKEN:
    'The order would remove something that took effect after it was given; review the situation and give the order again.',
  CERTIFICATE_NOT_ALLOWED:
    'The certificate is not from a trusted root, is not for a key in use, or expires before the current one.',
  ENTRY_NOT_ALLOWED: 'The register cannot accept the entry with these values.',
  ENTRY_UNKNOWN:
    'The register has no such entry; entries that were closed long ago are only in the audit log.',
  ENTRY_CLOSED: 'The entry is closed; open another one that belongs to it.',
  ENTRY_CHANGED: 'The entry has changed since the signer saw it; review it and sign again.',
  REGISTER_FULL:
    'The register has reached its limit of open entries or of documents; close entries or erase documents.',
  DOCUMENT_UNKNOWN: 'No record names such a document, or it was erased already.',
  TOO_MANY_PEOPLE: 'The cluster has reached its limit of people, keys or appointments.',
  SUBSCRIBER_UNKNOWN: 'No device is registered for this subscriber.',
  DOUBT_UNKNOWN: 'The cluster keeps no doubt with this number; taactl doubt list shows them.',
  DOUBT_NOT_ALLOWED:
    'The doubt cannot be entered, corrected or withdrawn with these values; check it with taactl doubt list.',
  REPORT_NOT_DUE: 'The month is not over yet, or is too long ago for its reports to be corrected.',
  REPORT_MADE: 'There is a report of this number already, or the one before it waits to be confirmed.',
  REPORT_OUTDATED: 'The report was not derived from a log that holds the one before it.',
  REPORT_UNKNOWN: 'The month has no report of this number.',
  UNIT_IS_ISSUER:
    'A registered unit issued the new certificate, so its own tokens would no longer count. Have the new unit certified by another authority, or remove the old unit when the TSA changes over, and then add the new one.',
  RECORDING_NOT_ALLOWED: 'The tokens of this unit cannot be recorded.',
  NO_RECORDING_UNIT:
    'The device has never had a unit that records its tokens; register a new one with taactl client add-unit --record-tokens.',
  TOKEN_QUOTA_EXCEEDED:
    'The device has recorded more tokens than its quota allows; taactl client quota raises it.',
  TOKEN_QUOTA_NOT_ALLOWED:
    'The rate must be 1 to 10,000 tokens a second, and the burst 1 to 10,000,000 tokens.',
  COVERAGE_UNCHANGED: 'The device has made this choice about public evidence already.',
  COVERAGE_FULL: 'At most 64 devices can have public evidence; taactl coverage disable makes room.',
  COVERAGE_NOT_DUE: 'These are not the coverage statements of the day and the devices that are due.',
  REPORT_SAME_SITE: 'A report must be confirmed by a node at another site than the one that made it.',
  REPORT_NOTE_TOO_LONG: 'A special note must have 1 to 4,000 bytes of text.',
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
