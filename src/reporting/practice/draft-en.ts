/**
 * The English draft of a TAA policy. It describes what the software does and what the criteria oblige the operator to do, and marks the gaps that only
 * the operator can fill. Nodes of older releases must be able to check a published policy. So the draft uses only the variables that they know, and
 * keeps the criteria's item numbers D1.1 to D1.14, which they look for, in the chapters' headings. The rendered page hides these numbers.
 */

export const englishDraft = `# [FILL IN: name of the service] TAA policy

[FILL IN: name of the company]

## Chapter 1. General provisions

### Article 1 (Purpose)

This policy describes the time distribution service (the "Service") that the operator named in Article 4 (the "Company") provides as a
Time Assessment Authority (TAA), and sets the basic rules of its operation.

### Article 2 (Definitions)

In this policy, the following terms have these meanings.

(1) **UTC(NICT)**: Coordinated Universal Time (UTC) as realised by the National Institute of Information and Communications Technology (NICT).
(2) **Time distribution service**: distributing time to devices and auditing their clocks, so that those clocks are traceable to UTC(NICT).
(3) **Subscriber**: a party that has a contract with the Company for the Service.
(4) **Time-Stamping Authority (TSA)**: a body that issues time-stamps.
(5) **Device**: a TSA or other equipment of a subscriber that is registered for the Service.
(6) **Node**: a server that the Company runs at one of its sites to provide the Service.
(7) **TAA clock**: the clock of a node that distributes time and performs time audits.
(8) **Time audit**: measuring the difference between a device's clock and a TAA clock, adding the difference between that TAA clock and
    UTC(NICT), and deciding whether the sum is within the limit.
(9) **Audit certificate**: electronic data, signed by the Company, that certifies a time audit and its result.
(10) **Lease**: the period for which a device that has passed a time audit is permitted to issue time-stamps.
(11) **Log**: the records of the Service, appended in order and stored so that any alteration can be detected.
(12) **Receipt**: electronic data that proves that an audit certificate is in the log.
(13) **Genesis**: the electronic data from which every verification starts. It names the first nodes of the Service and their public keys.
(14) **Fingerprint of the TAA**: the value that the Company publishes to identify its genesis.
(15) **Compromise**: a state in which an unauthorised person may be able to use a key, for example after a leak or a theft.
(16) **Doubt**: a record that the evidence of a certain period is unreliable, for example because of a compromise or a faulty clock.
(17) **Doubts file**: electronic data that shows a verifier the doubts that the log held at a certain time.
(18) **Time source**: the source of time to which the TAA clocks are synchronised.
(19) **Monitoring source**: a source of time with which the TAA clocks are only compared, and to which they are not synchronised.
(20) **Staff**: the persons whom the Company has authorised to operate or manage the Service, or to perform its business audits.

### Article 3 (Publication and revision)

1. The Company publishes this policy and its earlier versions on its web site, where they can be read at any time.
2. The Company reviews this policy at least once a year, and notifies the subscribers promptly of each revision.
3. The Japanese text of this policy is authoritative, and prevails if a translation differs from it.

## D1.1 Chapter 2. The operator

### Article 4 (Operator and enquiries)

The following company provides the Service, and answers enquiries about it.

(1) Name: [FILL IN: name of the company]
(2) Address: [FILL IN: its address]
(3) Enquiries: [FILL IN: department, telephone number, e-mail address and office hours]

## D1.2 Chapter 3. Time source and greatest difference

### Article 5 (Time source)

1. The TAA clocks are synchronised to {source}.
2. They are synchronised, and the connection is protected, as follows:
   [FILL IN: public NTP, a leased line, or a receiver with common-view data; and whether the connection is authenticated]
3. Where the Company uses monitoring sources, they serve only to detect anomalies of the time source and of the TAA clocks.
4. A site may have a frequency standard, which keeps its TAA clock accurate while the time source cannot be reached. A frequency standard
   serves only as an oscillator of that clock, and its rate is measured against the time source. It is not steered, does not smear leap
   seconds, and is not shared between sites.

### Article 6 (Greatest difference)

1. A TAA clock that is used for the Service differs from UTC(NICT) by at most ±{greatestDifference}, including the uncertainty of measurement.
2. An alarm is raised for a TAA clock whose difference may exceed ±{alarmDifference}.
3. A TAA clock whose difference may exceed the value in paragraph 1 automatically stops distributing time and performing time audits.

## D1.3 Chapter 4. Policy link to UTC(NICT)

### Article 7 (Identification of policies)

1. The Company's policy for time audits has this object identifier (OID):\\
   {policyOid}
2. The Company relies on this policy for the provision of UTC(NICT):\\
   [FILL IN: OID or URL of the policy of NICT for the service that you use]

## D1.4 Chapter 5. Distribution policy

### Article 8 (Distribution of time)

1. The Company distributes time to devices in either of these ways:
   (1) over a connection on which the node and the device authenticate each other with certificates;
   (2) by NTP, authenticated with a separate shared key for each pair of a device and a node.
2. Time is not distributed to equipment that is not registered as a device.

### Article 9 (Time audits)

1. Unless the contract provides otherwise, the Company performs time audits under these conditions.

   | Item | Condition |
   | --- | --- |
   | Interval between time audits | {interval} |
   | Limit of the difference from UTC(NICT) | less than ±{limit} |
   | Longest round trip of a measurement | {maxDelay} |
   | Validity of an audit certificate | {certificateLife} |
   | Lease | {lease} |

2. The difference is determined as a range that includes the uncertainty of measurement, and is judged as follows. A time audit is always
   inconclusive if the TAA clock or the readings cannot be relied on, and a device under a stop order or another restriction does not pass.
   (1) Pass: the whole range is within the limit, and the round trip is no longer than allowed.
   (2) Fail: the whole range is outside the limit.
   (3) Inconclusive: neither of the above applies.
3. If a device cannot run the software that the Company specifies, the Company may instead measure the time in the device's time-stamps
   (an "audit by token"). The longest round trip of such a measurement is set separately.

### Article 10 (Permission to issue, and stops)

1. A device may issue time-stamps only during its lease. Each time audit that the device passes renews the lease.
2. If a device's clock is faulty, or for another compelling reason, the Company orders the device to stop issuing and notifies the subscriber.
3. A device with the stop function that the Company specifies stops issuing automatically when it fails a time audit, when it receives a
   stop order, or when its lease ends.
4. Paragraph 1 does not apply to devices that are audited by token, or to devices that issue no time-stamps.
5. If a device has no stop function, the subscriber shall stop it from issuing when notified of a failed time audit or a stop order.
6. Despite paragraph 2, the Company may test the stop function of a device by giving a stop order and by suspending the Service for that
   device (a "stop drill"), if it has agreed the device and the time with the subscriber beforehand. The Company states in its notices
   that the stop is a drill, and lifts the stop promptly after the test.

### Article 11 (Leap seconds)

1. Leap seconds are applied together with UTC(NICT), and are not smeared.
2. For a short time around a leap second, time may not be distributed and time audits may be inconclusive.

## D1.5 Chapter 6. The Service and the duties of the Company

### Article 12 (The Service)

The Service consists of:

(1) distributing time to devices;
(2) performing time audits of devices;
(3) issuing audit certificates;
(4) making and delivering monthly reports;
(5) keeping the records of the above.

### Article 13 (Audit certificates)

1. The Company issues an audit certificate when a device has passed a time audit and the TAA clock that measured has been confirmed.
2. An audit certificate states:
   (1) the identifier of the device, and the serial number of the time audit for that device;
   (2) the time of the measurement, and the node and site that measured;
   (3) the difference between the device's clock and the TAA clock, the difference between the TAA clock and UTC(NICT), and their sum;
   (4) the limit, the verdict and the period of validity;
   (5) the OID of the policy, and the time source.
3. An audit certificate is handed out with its receipt, after it has been recorded in the log.
4. If audit certificates turn out to be unreliable, the Company records a doubt about their period and notifies the subscribers concerned.
5. The validity of an audit certificate is the longest period after the measurement for which it can attest the device's clock. A later
   failed time audit or stop order ends the validity at that time. The certificate remains evidence of that period after its validity has
   ended.

### Article 14 (Monthly reports)

1. On day {reportDay} of every month, the Company makes a report on the previous calendar month (UTC) for each subscriber, and delivers it.
2. The report states the results of the time audits, the difference between the TAA clocks and UTC(NICT), and any incidents and suspensions.
3. The Company keeps monthly reports for at least 10 years.

### Article 15 (Duties of the Company)

In providing the Service, the Company shall:

(1) operate the Service in accordance with this policy;
(2) keep the TAA clocks as accurate as Article 6 requires;
(3) generate and manage the keys of the Service securely;
(4) protect the records and the subscribers' information;
(5) give the notices that this policy requires without delay.

## D1.6 Chapter 7. Liability

### Article 16 (Scope of the warranty)

1. The Company's warranty is limited to the accuracy of the time that it distributes, and of the results of its time audits.
2. The Company does not warrant the contents of a time-stamped document, or that a TSA is accredited.

### Article 17 (Damages)

[FILL IN: when you are liable, for which damage, and up to which amount]

### Article 18 (Disclaimers)

[FILL IN: when you are not liable, such as for natural disasters, faults of the time source or faults of the subscriber's equipment]

## D1.7 Chapter 8. Technical information

### Article 19 (The system)

1. The system of the Service has the following name, and nodes at the following sites.
   (1) Name of the system: {cluster}
   (2) Sites: {sites}
2. All nodes store the same log. A record is final once a majority of the voting nodes has stored it.
3. The TAA clocks are compared with the time source, and with each other.

### Article 20 (Detection of alterations)

1. One hash value covers all records of the log (a Merkle tree as in RFC 6962), and a majority of the voting nodes signs that value.
   Verifying these signatures reveals any record that was changed or removed.
2. Every time audit is recorded in the log, whatever its verdict. The time audits of each device are numbered consecutively.

### Article 21 (Verification, and the fingerprint of the TAA)

1. An audit certificate can be verified with its receipt and the genesis, without a connection to the Company's system. Checking for
   doubts requires a current doubts file, which the Company provides.
2. The fingerprint of the TAA is the following value. Whoever verifies should check that the verifier shows this fingerprint.\\
   \`{genesis}\`
3. The fingerprint is the SHA-256 hash of the genesis without its signatures, and so differs from the hash of the whole file.
4. The genesis and the verifier are available at: [FILL IN: URL]

### Article 22 (Cryptography)

1. For the following purposes, the Company uses techniques of the CRYPTREC list of ciphers recommended for e-Government. EdDSA is on the
   edition of that list of 30 March 2023.

   | Purpose | Technique |
   | --- | --- |
   | Connections between nodes (except the comparison of clocks), and from devices, subscribers and staff to a node (except NTP) | TLS 1.3 with mutual authentication (AES-GCM, ECDH, and ECDSA or RSA-PSS) |
   | Distribution of time by NTP | authentication by CMAC with AES-128 (RFC 8573) |
   | Comparison of clocks between nodes | authentication by CMAC with AES-128, with keys agreed by ECDH |
   | Signatures on audit certificates | ECDSA (P-256), SHA-256 |
   | Signatures and hashes of the log | EdDSA (Ed25519), SHA-256 |
   | Signatures on public-key certificates and on administrative operations | ECDSA (P-256 or P-384) or RSASSA-PKCS1-v1_5, with SHA-256 or SHA-384 |

2. Paragraph 1 does not apply to the following connections, which use what the other party supports. That may be TLS 1.2, a technique
   that is not on the list, or no encryption.
   (1) Notices by e-mail and webhook
   (2) Audits by token, and requests to outside time-stamping services
   (3) Requests to the time source and to monitoring sources
   (4) The transfer of backups, the monitoring of servers, and publication on the web site

## Chapter 9. Key management

### Article 23 (Kinds of keys)

The Company uses these keys for the Service.

| Key | Purpose |
| --- | --- |
| Root key | The Company's certification authority issues the public-key certificates of nodes, staff, subscribers and devices. |
| Issuing key | A node signs audit certificates. |
| Log key | A node signs the log. |
| Staff signing key | A member of staff signs administrative operations. |
| TLS key | A node or a member of staff is authenticated on a connection. |
| NTP key | Time that is distributed by NTP is authenticated. |
| Clock comparison key | The comparison of clocks between nodes is authenticated. |

### Article 24 (Generation of keys)

1. Keys are generated by a system with a cryptographically secure random number generator, or by a hardware security module (HSM).
2. Root keys, and the issuing, log and TLS keys of nodes, are generated in the presence of several members of staff. Minutes that all of
   them have signed are kept.
3. A node generates an NTP key at the request of an authorised member of staff, and records in the log who obtained the key. Nodes
   generate clock comparison keys automatically.
4. Several people control the generation of staff keys, and the generation and delivery of NTP keys, as follows:
   [FILL IN: who witnesses or approves these steps, and how NTP keys reach the subscriber]
5. The subscriber generates and manages the TLS keys of its devices, and the keys that sign its time-stamps.

### Article 25 (Storage of keys)

1. Private keys and NTP keys are kept in files that are encrypted with a passphrase, or in an HSM or other tamper-resistant hardware. Clock
   comparison keys exist only in the memory of the nodes.
2. Root keys are kept off every network.
3. Keys, their copies and their passphrases are kept as follows: [FILL IN: where, whether in an HSM, and who may handle them]

### Article 26 (Validity of keys)

1. Keys are valid for the following periods. The Company replaces or retires each key before its period ends.

   | Key | Period of validity |
   | --- | --- |
   | Root keys | [FILL IN: the validity of the root certificates] |
   | Issuing keys, log keys and staff signing keys | [FILL IN: the period of each] |
   | TLS keys and NTP keys | [FILL IN: the period of the setting keyLife, by default 5 years] |
   | Clock comparison keys | replaced automatically every hour |

2. The Company reviews these periods at least once a year, in the light of the latest evaluations of the cryptographic techniques.

### Article 27 (Compromise and revocation of keys)

1. When the Company learns that one of its keys is compromised, it promptly:
   (1) stops using the key, and revokes it;
   (2) notifies the subscribers concerned;
   (3) records a doubt about the audit certificates concerned;
   (4) requests the revocation of any public-key certificate that an outside certification authority has issued for the key;
   (5) replaces the key.
2. A key is revoked by a record in the log, which makes the nodes refuse the key. The Company's certification authority issues no
   certificate revocation list (CRL).
3. Despite paragraph 2, NTP keys and clock comparison keys are revoked by their replacement. A node's log key is revoked by removing that
   node from the Service. The other nodes go on accepting a node's revoked TLS key for as long as they have no majority without that node.

### Article 28 (Destruction of keys)

1. Keys that have expired, are revoked or are compromised are promptly destroyed beyond recovery, together with their copies.
2. Several members of staff confirm the destruction of a key that Article 24, paragraph 2 names, and a record of the destruction is kept.
3. The public keys that are needed to verify issued audit certificates remain in the genesis or the log after the private keys are destroyed.

## D1.8 Chapter 10. Operating rules

### Article 29 (Organisation and training)

[FILL IN: the department in charge and its independence, the roles of its staff, their expertise and their training]

### Article 30 (Control of administrative operations)

1. Administrative operations, such as registering or stopping a device and changing the conditions of time audits, are signed by
   authorised staff and recorded in the log.
2. Operations that grant a permission, such as registering staff, lifting a stop and changing the conditions of time audits, need this
   number of signatures: {signatures}. Routine operations, such as registering a device, are not among them.
3. So that it can be given in an emergency, a stop order for a device needs the signature of one authorised member of staff.

### Article 31 (Protection of facilities)

[FILL IN: an outline of entry control, and of the protection against earthquakes, fire, power failures and network attacks]

### Article 32 (Business audits)

1. At least once a year, persons from outside the department in charge audit whether the Service follows this policy and the accreditation
   criteria.
2. The Company promptly discloses the results to the accreditation body, and corrects the defects that were found.

## D1.9 Chapter 11. Retention of records

### Article 33 (Records and their retention)

1. The Company records the following information in the log, and keeps it for the periods shown.

{retention}

2. Information outside the log is kept for these periods.

| Kind of information | Kept for |
| --- | --- |
| Monthly reports | at least 10 years |
| The versions of this policy, contracts, reports of business audits and other documents | [FILL IN: how long] |
| Names and contacts of subscribers | [FILL IN: how long] |
| Backups | [FILL IN: how long] |
| System logs and monitoring data of the servers | [FILL IN: how long] |

### Article 34 (Protection of records)

1. Every node stores the log, whose integrity is protected as Article 20 describes. Each node regularly checks its stored records for damage.
2. Apart from what the Company publishes, only holders of a public-key certificate of the Company can read records through the system, and
   only as far as their role allows.
3. The Company backs up the log regularly, and keeps the records available for use when they are needed.
4. The records are in the charge of the following person, and storage media and backups are protected as follows:
   [FILL IN: who is responsible, where media are kept, and how they are locked up or encrypted]

## D1.10 Chapter 12. Terms of service and cautions

### Article 35 (Terms of service)

Use of the Service is subject to this policy and to these terms of service: [FILL IN: their title, and where they can be read]

### Article 36 (Duties of subscribers)

1. A subscriber shall keep the keys of its devices, the keys that sign its time-stamps and its NTP keys secure.
2. A subscriber shall tell the Company at once if one of those keys is compromised. Requesting a revocation from the certification authority
   is not enough, because the Company does not read the revocation lists of a TSA's certification authority.
3. A subscriber shall give the Company each public-key certificate with which it signs time-stamps, before it uses that certificate.
4. A subscriber shall tell the Company promptly when its contacts for notices change.

## D1.11 Chapter 13. Personal and confidential information

### Article 37 (Collection and management)

1. The Company collects the names of subscribers, the contacts of their staff and other information that the Service needs, and uses that
   information for no other purpose.
2. The names and contacts of subscribers are kept apart from the log, so that they can be erased. What the log itself records, such as the
   names in public-key certificates and the reasons for administrative operations, cannot be erased.
3. A subscriber cannot read the information of other subscribers.
4. When the Company's staff read subscribers' information through the system, their access is recorded.
5. Confidential information that concerns security is handled as follows: [FILL IN: what is confidential, and how it is handled]

### Article 38 (Retention, disposal and disclosure)

1. The Company keeps the names and contacts of subscribers for the period in Article 33, paragraph 2, and then erases them.
2. The Company obtains the subscriber's consent before it makes the evidence of a device public.
3. Information is disclosed to third parties, and to the person concerned on request, as follows:
   [FILL IN: the conditions of disclosure under the law or for business audits, and where and how to make a request]

## D1.12 Chapter 14. Suspension and termination

### Article 39 (Suspension)

1. Before it suspends the Service, the Company sets the schedule and the procedure, and notifies the subscribers concerned at least
   {suspensionNotice} before the suspension begins.
2. The Company does not suspend the Service without prior notice, except in an emergency that could not be foreseen, such as a fault or the
   compromise of a key.
3. After an emergency stop, the Company notifies the subscribers concerned at once.
4. Despite paragraphs 1 and 2, the agreement under Article 10, paragraph 6 takes the place of the prior notice of a stop drill.

### Article 40 (Termination)

1. Before it ends the Service, the Company sets the schedule and the procedure, and notifies the subscribers at least {terminationNotice}
   before the end.
2. The Company continues the Service from that notice until the end, so that subscribers can move to another time distribution service.
3. Issued audit certificates can still be verified as Article 21 describes after the Service has ended.
4. After the end, the Company destroys its keys in accordance with Article 28. Until their retention ends, the records are kept by:
   [FILL IN: who keeps the records then]

## D1.13 Chapter 15. Faults and disasters

### Article 41 (Measures after a fault)

1. If some sites fail, the Service continues as long as a majority of the voting nodes can reach each other and a TAA clock is
   confirmed to be sound. Otherwise no audit certificate is issued.
2. When a TAA clock stops under Article 6, paragraph 3, the Company treats that as an incident and restores the clock promptly. Other sound
   TAA clocks perform the time audits meanwhile.

### Article 42 (Notices to subscribers)

After a fault or the destruction of a system, or after a disaster, the Company promptly notifies the subscribers concerned of the event, of
the expected recovery and of the recovery itself. Notices are sent by e-mail, or in another way that the subscriber has specified.

### Article 43 (Recovery)

1. If equipment or data are destroyed, the Company restores them from the log at another site or from a backup.
2. A recovery from the loss of a majority of the nodes may lose the latest records. The Company then notifies the subscribers of the period
   concerned, and issues no audit certificate until it has reviewed the consequences.
3. The spare equipment and the target time for a recovery are: [FILL IN: your spare equipment, and the target time]

## D1.14 Chapter 16. Governing law

### Article 44 (Governing law)

This policy is governed by, and interpreted under, the laws and regulations of Japan.

## Supplementary provision

Each version of this policy is in force from the day that the table of revisions gives for that version.

## Annex. The criteria and the articles

The accreditation criteria for time distribution services name the TAA policy as evidence for the following items.

| Criterion | Item | Articles |
| --- | --- | --- |
| Technical 4 | Retention of records | 20, 33, 34 |
| Technical 5 | Cryptography of connections | 22 |
| Operational 1-1 | Distribution and measurement of time | 8, 9, 12 |
| Operational 1-2 | Issue of audit certificates | 13 |
| Operational 1-3 | Generation and management of keys | 23, 24, 25 |
| Operational 1-4 | Measures after the compromise of a key | 27 |
| Operational 1-5 | Reports on the service | 14 |
| Operational 2-1 | Damages | 17 |
| Operational 2-2 | Disclaimers | 18 |
| Operational 5-1 | Prior notice of suspension and termination | 39, 40 |
| Operational 5-2 | Time to move before a termination | 40 |
| Operational 5-3 | No suspension without notice | 39 |
| Operational 7-1 | What is recorded, and for how long | 33 |
| Operational 7-2 | Safe and available storage of records | 34 |
| Operational 7-3 | Information to be recorded | 33 |
| Operational 10-1 | Generation of keys | 24 |
| Operational 10-2 | Storage of keys | 25 |
| Operational 10-3 | Validity of keys | 26 |
| Operational 10-4 | Destruction of keys | 28 |
| Disclosure 1-1 | The operator | 4 |
| Disclosure 1-2 | Time source and greatest difference from UTC | 5, 6 |
| Disclosure 1-3 | Policy link to UTC(NICT) | 7 |
| Disclosure 1-4 | Distribution policy | 8, 9, 10, 11 |
| Disclosure 1-5 | The service and the duties of the operator | 12, 15 |
| Disclosure 1-6 | Liability | 16, 17, 18 |
| Disclosure 1-7 | Technical information | 19, 20, 21, 22 |
| Disclosure 1-8 | Operating rules | 29, 30, 31, 32 |
| Disclosure 1-9 | Retention of audit information | 33 |
| Disclosure 1-10 | Terms of service | 35, 36 |
| Disclosure 1-11 | Personal and confidential information | 37, 38 |
| Disclosure 1-12 | Suspension and termination | 39, 40 |
| Disclosure 1-13 | Faults and disasters | 41, 42, 43 |
| Disclosure 1-14 | Governing law | 44 |
`;
