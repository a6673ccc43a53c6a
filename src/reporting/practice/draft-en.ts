/** The English draft of a TAA policy. It describes what the software does, and marks what the operator must fill in. */

export const englishDraft = `# [FILL IN: name of the service] TAA policy

This policy says how the Time Assessment Authority (TAA) distributes time to Time-Stamping Authorities and other devices, audits their
clocks, and certifies what it measured. A subscriber is whoever has a contract for that. If the Japanese and the English text differ, the
Japanese one prevails.

## D1.1 The operator

- Name: [FILL IN: name of the company]
- Address: [FILL IN: its address]
- Enquiries: [FILL IN: telephone number and e-mail address]

## D1.2 Time source and greatest difference from UTC

The clocks of the TAA are synchronised to {source}. Other sources serve only to detect anomalies.

A site may have a frequency standard, which is an oscillator of that site's clock and never a source of time. It is measured against
{source}, and keeps the clock running while {source} cannot be reached. Nothing steers or smears a frequency standard, and no two sites
share one.

A clock that is used for the service differs from UTC(NICT) by at most ±{greatestDifference}, its uncertainty included. From
±{alarmDifference} on, an alarm is raised. A clock that cannot be shown to be within the greatest difference audits nothing.

## D1.3 Policy link to UTC(NICT)

Audit certificates are issued under the policy with the OID {policyOid}. Each names its time source and the difference from UTC(NICT).

NICT provides UTC(NICT) under this policy: [FILL IN: OID or URL of the policy of NICT for the service that you use]

## D1.4 Distribution policy

Time is distributed only to registered devices, over connections on which both sides authenticate themselves. Unless the contract says
otherwise for a device:

- Its clock is audited at an interval of {interval}.
- It passes if its difference from UTC(NICT), with all uncertainty, is less than ±{limit}.
- An audit passes only if its round trip takes at most {maxDelay}.
- A passed audit is certified. The certificate is evidence for {certificateLife}, and permits the device to issue for {lease}.
- A device that fails an audit gets no certificate, and must not issue until it passes one.

Leap seconds are inserted together with UTC(NICT), and never smeared.

## D1.5 The service and the duties of the operator

The operator:

- distributes time to the devices of its subscribers, and audits their clocks;
- issues an audit certificate for each audit that was passed;
- makes a report for each subscriber on day {reportDay} of every month, on the month before (UTC), and delivers it;
- generates and keeps its keys safely, stops using a key at once if it may be compromised, and tells the subscribers.

## D1.6 Liability

[FILL IN: for which damage you are liable, up to which amount, and for which you are not]

## D1.7 Technical information

The TAA ({cluster}) runs at these sites: {sites}. Every measurement, certificate and order is written to an append-only log (a Merkle tree
as in RFC 6962) that is kept at every site and signed by a majority of them. No certificate is handed out before it is in that log.

Certificates can be verified offline, from the genesis of the log alone. Its SHA-256 is {genesis}.

Connections use TLS 1.3. Signatures and hashes use algorithms of the CRYPTREC list of ciphers recommended for e-Government.

## D1.8 Operating rules

Every order that changes the service is signed by the person who gives it, and is on record. Number of people who must sign an order
that permits something: {signatures}. An order that stops a device takes effect at once.

[FILL IN: your organisation, the training of its staff, entry control, and the yearly audit from outside the department]

## D1.9 Retention of audit information

The records of the log are kept at every site, by class:

{retention}

Outside the log:

- Monthly reports: at least 10 years.
- Documents of the register, with the versions of this policy: until they are erased by an order, which is on record.
- Names and contacts of subscribers: [FILL IN: how long]
- Backups: [FILL IN: how long, and where]
- Journals and metrics of the servers: [FILL IN: how long]

## D1.10 Terms of service

A subscriber must tell the operator at once if the key of a time-stamping unit or of a device may have been stolen. Having the certificate
revoked is not enough, because the TAA does not read the revocation lists of a TSA's certification authority.

The TAA vouches for clocks. It does not judge whether a TSA is accredited.

[FILL IN: your terms of service, or where they can be read, and what subscribers must be careful about]

## D1.11 Personal and confidential information

The log names subscribers and devices by ids only. Names and contacts are kept beside it, and are used for this service alone. Subscribers
see their own information and nobody else's. It is on record who reads the information of others.

[FILL IN: how you obtain, manage, keep, dispose of and disclose such information, and how its disclosure can be requested]

## D1.12 Suspension and termination

Subscribers are told of a planned suspension at least {suspensionNotice} before it begins, and of the end of the service at least
{terminationNotice} before. Only in an emergency is the service suspended without notice; they are then told at once.

Certificates that were issued can still be verified after the service has ended. [FILL IN: who keeps the records then]

## D1.13 Trouble and disasters

If a site is lost, the others go on while they are a majority. Without a majority nothing is certified. If a clock of the TAA leaves its
stated accuracy, it stops auditing at once, and devices use another site. Subscribers are told of the beginning of an incident that concerns
them, of its expected recovery and of its end.

[FILL IN: how you restore destroyed equipment and data, and within what time]

## D1.14 Governing law

This policy is governed by, and interpreted under, the laws and regulations of Japan.
`;
