/** The built-in English templates of notices, which operators can replace. ./template.ts describes the syntax. */

import type { NoticeKind } from '#state-machine/subscribers/notice-kinds.js';

const template = (subject: string, text: string): string => `[Time audit] ${subject}
To {subscriber}

${text}

Questions: {contact}
{service}, notice {number}`;

/** Replaces `serviceTerminated` if the order names one device. */
export const deviceTerminatedEn = template(
  'The service for one device will end',
  `The service for {device} will end.
End: {from}
Reason: {reason}

At that time we stop auditing this device, and its gate or interlock closes for good.
If the device has no interlock, please switch it off by then, because we do not vouch for its later time-stamps.
If the device records its time-stamps, let it send its last token lists before you switch it off.

Its earlier time-stamps keep their answers. This notice concerns no other device.`,
);

/** Replaces `evidenceMissing` if the cause is inconclusive audits, because the tokens of a running lease may well get a Yes. */
export const auditsInconclusiveEn = template(
  'Audits of a TSA decided nothing',
  `We could not decide whether the clock of {device} is right.
Noticed at: {since}

{gap}

Please check the network and the clock of this TSA. You will hear when this is over.`,
);

/** Replaces `incidentClosed` if the stop drill closes the incident that its stop has opened. */
export const drillOverEn = template(
  'A stop of the drill is over',
  `This is a drill, and nothing has failed. The stop of the drill was recorded as incident {incident}, which is now closed.
It lasted from {since} until {until}.

The drill stops a device twice: by a stop order, and by an emergency stop. After each stop, the device issues time-stamps again once it has passed an audit.`,
);

/** Replaces `incidentOpened` if the stated end lies in the past. */
export const pastIncidentEn = template(
  'An incident that has ended',
  `There was an incident in the service (number {incident}).
Began: {since}
Ended: {ended}

A device that got no certificate in this time had to stop issuing time-stamps when its permission ended.
Please check that none of your devices is still stopped.`,
);

/** Replaces `incidentChanged` if the stated end lies in the past. */
export const pastEndEn = template(
  'Incident: the time of recovery',
  `Incident {incident} has ended.
Ended: {ended}`,
);

export const textsEn: { readonly [K in NoticeKind]: string } = {
  termsChanged: template(
    'The terms of audits have changed',
    `The terms of audits have changed. They apply to every audit after {at}.
Device: {device}
{changes}

A device that does not meet them fails its audit, and cannot issue time-stamps until it passes again.
Please check that the clocks of your devices are accurate enough.`,
  ),
  deviceStopped: template(
    'A device was ordered to stop issuing',
    `{device} was ordered to stop issuing time-stamps.
When: {at}
Reason: {reason}

Until the order is lifted, the device must issue no time-stamps and gets no certificates.
{interlock}
Please check that it has stopped, and contact us.`,
  ),
  deviceReleased: template(
    'A device may issue again',
    `The order to stop that stood against {device} has been lifted.
When: {at}
Reason: {reason}

It can issue time-stamps again once it has passed its next audit.`,
  ),
  deviceFailing: template(
    'A device has failed its audit',
    `{device} has failed its audit.
Since: {since}

It must issue no time-stamps until it passes again.
{interlock}
Please check its clock and where that gets its time from. You will hear once a day while this goes on, and when it is over.`,
  ),
  deviceStillFailing: template(
    'A device is still failing its audits',
    `{device} is still failing its audits.
Since: {since}
Failed so far: {failures}

It must issue no time-stamps until it passes again. Please check its clock and where that gets its time from.
{interlock}`,
  ),
  deviceRecovered: template(
    'A device passes its audits again',
    `{device} passes its audits again.
It failed from {since} until {until}.
Failed audits: {failures}

It can issue time-stamps again. The audits of this time will also be in the monthly report.`,
  ),
  clockOut: template(
    'A clock of the time authority is out of tolerance',
    `The clock at {site} ({node}) can no longer vouch for the accuracy that we state.
Since: {since}

It audits nothing until it has recovered. Your devices are audited only while another site can take over. If none can, no certificates are issued, and your devices stop issuing time-stamps.
We will tell you when we expect it to recover.`,
  ),
  clockBack: template(
    'A clock of the time authority has recovered',
    `The clock at {site} ({node}) has recovered, and is as accurate as we state.
It was out of tolerance from {since} until {until}.

No certificate was issued with it in this time. You need not do anything.`,
  ),
  holdoverRunsOut: template(
    'A clock of the time authority may have to stop',
    `The clock at {site} ({node}) gets no answer from its time source.
Last answer: {since}
Unless the source answers again, the clock stops at about: {until}

Until then it is as accurate as we state, and goes on auditing your devices. Afterwards other sites take over; if none can, no certificates are issued, and your devices stop issuing time-stamps.
You need not do anything now. We will tell you when the source answers again, or when the clock stops.`,
  ),
  referenceBack: template(
    'A clock of the time authority hears its time source again',
    `The clock at {site} ({node}) gets answers from its time source again.
The source was silent from {since} until {until}.

The source does not contradict the time that the clock kept meanwhile. You need not do anything.`,
  ),
  auditsStopped: template(
    'The time authority has stopped auditing',
    `None of our sites can audit your devices, because too few of our clocks can vouch for the time.
Since: {since}

No certificates are issued. Your devices stop issuing time-stamps when their leases end. A device without an interlock does not stop by itself, so please stop it.
Please tell the users who depend on your time-stamps. We will tell you when the audits resume.`,
  ),
  auditsResumed: template(
    'The time authority audits again',
    `We audit your devices again.
No site could audit from {since} until {until}.

A device that has stopped by itself issues time-stamps again after its next passed audit.`,
  ),
  recoveryExpected: template(
    'When we expect to recover',
    `We expect the service to recover by {until}.
Site: {site}
Device: {device}

{words}

You will hear from us if that changes.`,
  ),
  interruptionPlanned: template(
    'Planned interruption',
    `The service will be interrupted as planned.
From: {from}
Until: {until}
Site: {site}
Device: {device}

{words}

A device that cannot be audited in this time has to stop issuing time-stamps when its permission ends.
Devices that can connect to another site are audited there: please check which sites yours are configured for.`,
  ),
  disclosureChanged: template(
    'Our published documents change',
    `The rules of the service, or what we publish about it, will change.
In force from: {from}

{words}

Please read what is new.`,
  ),
  serviceSuspended: template(
    'The service is suspended',
    `The service is suspended.
From: {from}
Expected to resume: {until}
Site: {site}
Device: {device}
Reason: {reason}

Devices are not audited in this time, and have to stop issuing time-stamps when their permission ends.
You will hear from us when it resumes.`,
  ),
  serviceResumed: template(
    'The service has resumed',
    `The service has resumed.
Since: {from}
Site: {site}
Device: {device}

A device can issue time-stamps again once it has passed its next audit.`,
  ),
  serviceTerminated: template(
    'The service will end',
    `The service will end.
End: {from}
Site: {site}
Device: {device}
Reason: {reason}

At that time we stop auditing your devices. The gate of taa-agent and the interlock of the SDK close for good, and let no more time-stamps out.
A TSA without an interlock does not stop by itself, but we do not vouch for its later time-stamps.

Please do the following before the end.
1. Join another time authority. To move without a gap, put the gate for the new authority in front of your present gate.
2. Once the new gate is open, point it directly at your TSA, because the present gate rejects every request after the end.
3. If a key of your TSA does not record its time-stamps, ask the holders of those documents to have them stamped again, with a key that records.

If we close the time authority altogether, we give you final evidence, which you should publish for the holders of documents.
With that evidence, a recorded time-stamp keeps its Yes for ever. The Yes for a key that does not record becomes Provisional, because nobody can report a stolen key any more.`,
  ),
  serviceClosed: template(
    'The time authority has closed',
    `The time authority has closed for good.
Closed: {from}
Reason: {reason}

You will get the final evidence of your devices from us. Please publish those files, and keep them for as long as your time-stamps are used.
With the files, a recorded time-stamp keeps its Yes. A time-stamp that was not recorded is only Provisional from now on.`,
  ),
  incidentOpened: template(
    'Incident',
    `There is an incident in the service (number {incident}).
Since: {since}
Expected to end: {expected}

A device that gets no certificate has to stop issuing time-stamps when its permission ends.
You will hear from us when it is over.`,
  ),
  incidentChanged: template(
    'Incident: another time of recovery',
    `Another end is expected for incident {incident}.
Expected to end: {expected}`,
  ),
  incidentClosed: template(
    'Incident: recovered',
    `Incident {incident} is over.
It began at {since}, and was closed at {until}.

Please check that none of your devices is still stopped.`,
  ),
  reportMade: template(
    'Monthly report',
    `The report on the audits of {month} is ready.
It replaces an earlier report (correction {correction}).

E-mail has it attached: pages (PDF), a table (CSV), and the report itself (.cbor) with its receipt.
Please keep the last two: they are the evidence, and taactl report verify checks them. The SDK and taactl report get fetch them as well.`,
  ),
  keyCompromised: template(
    'A key may be in the hands of others',
    `Somebody else may have this key. It is no longer accepted.
Device: {device}
Node of the time authority: {node}
Which key: {key}
Time-stamping unit: {unit}
Possibly since: {since}
Reason: {reason}
Reported: {at}

The key can never be used again. If it is one of yours, please make a new one and have its certificate registered.
Certificates that rest on this key are in doubt from the time at which somebody else may have had it.
If it is the key of a time-stamping unit, all its time-stamps are in doubt, whatever their dates, except those that a recording unit put on record in time.`,
  ),
  rootDistrusted: template(
    'A root CA of the time authority is no longer trusted',
    `Somebody else may have the key of one of our root CAs. Our nodes no longer accept certificates that it issued.
SHA-256 of its public key: {root}
Reason: {reason}
Since: {at}

If the TLS certificate of one of your devices or people comes from this root, please ask us for a new one: it cannot connect again.
The SDK and taa-agent verify this order and remember it. A program without the SDK must stop trusting this root too, or its holder could pose as one of our nodes and send it false time.
Audit certificates that were issued before stay valid.`,
  ),
  certificateEnds: template(
    'The certificate of a device is due for renewal',
    `The certificate with which {device} connects to us is due for renewal.
Valid until: {until}

After that time the device cannot be audited. We renew the certificate, and a running agent or SDK fetches it by itself.
Please ask us for the file if the device is switched off, or that time has passed.`,
  ),
  unitCertificateEnds: template(
    'The certificate of a time-stamping unit is due for renewal',
    `The certificate of a time-stamping unit of {device} is due for renewal.
Valid until: {until}

Please send us the next certificate before the unit uses it. We can confirm time-stamps only from registered units.`,
  ),
  keySuspended: template(
    'A key of a device was suspended',
    `A key of {device} was suspended.
When: {at}
Reason: {reason}

The device cannot be audited with this key until the key is restored. Without another key it has to stop issuing time-stamps.
Certificates that were issued before are not affected. Please contact us.`,
  ),
  keyRestored: template(
    'A key of a device is accepted again',
    `The suspension of a key of {device} has been lifted.
When: {at}
Reason: {reason}

The device can be audited with this key again.`,
  ),
  wrongTokens: template(
    'A TSA made time-stamps with a wrong time',
    `The gate of {device} withheld time-stamps because their time was wrong.
Number withheld: {count}
From {since} until {until}

Your clients received rejections instead. The agent could not measure the TSA itself, because its probes were not answered.
Please check the clock of the TSA, and allow the agent's probes. You will get this notice at most once a day.`,
  ),
  doubtProposed: template(
    'A doubt awaits our decision',
    `The certificates or time-stamps described below may be wrong (doubt {doubt}). Until we have decided, they are shown as in doubt.
Suspected cause: {cause}
Device: {device}
Node of the time authority: {node}
Period: {period}

If this concerns your TSA, please send us its clock logs of that time. You will hear from us when the doubt is confirmed or withdrawn.`,
  ),
  doubtRaised: template(
    'Certificates or time-stamps are in doubt',
    `We can no longer vouch for the certificates or time-stamps described below (doubt {doubt}).
Cause: {cause}
Device: {device}
Node of the time authority: {node}
Time-stamping unit: {unit}
Period: {period}
Reason: {reason}

Evidence that you fetched earlier does not show this. Please fetch it again with taactl cert get, and inform those who rely on it.
Recorded time-stamps may be unaffected, so check each document with taactl check before you stamp it again.
If you have only the tokens, run taactl check FOLDER --csv-file tokens.csv on a folder of them, and read the column "Clock right?".
Monthly reports on this period will be corrected. You will hear from us if the period changes or the doubt is withdrawn.`,
  ),
  doubtCorrected: template(
    'The period of a doubt was corrected',
    `The period of doubt {doubt} was corrected. It now applies as follows.
Cause: {cause}
Device: {device}
Node of the time authority: {node}
Time-stamping unit: {unit}
Period: {period}
Reason: {reason}

Please fetch your evidence again with taactl cert get. Monthly reports will be corrected where they change.`,
  ),
  doubtWithdrawn: template(
    'A doubt was withdrawn',
    `Doubt {doubt} was withdrawn. It no longer applies to the evidence described below.
Cause: {cause}
Device: {device}
Node of the time authority: {node}
Time-stamping unit: {unit}
Period: {period}
Reason: {reason}

A key that was reported as stolen stays refused.
Please fetch your evidence again with taactl cert get. Monthly reports will be corrected where they change.`,
  ),
  recordsLost: template(
    'Records were lost, and all devices are held',
    `The time authority was recovered after a failure. Whatever it recorded in the following period is lost.
From: {since}
Until: {until}
Incident: {incident}

Stop orders and reports of stolen keys may be among the lost records. Every device is therefore held: it is not audited until we release it.
Please tell us of any stop order or stolen key in this period, and keep the certificates and receipts that your devices received in it.
Time-stamps of this period are in doubt. You will hear from us when your devices are released.`,
  ),
  holdReleased: template(
    'Devices were released after the recovery',
    `Devices that were held after the recovery have been released.
Number of devices: {released}
Device: {device}
When: {at}
Reason: {reason}

A released device can issue time-stamps again once it has passed its next audit, unless a stop order stands against it.`,
  ),
  evidenceMissing: template(
    'Time-stamps of a TSA have no evidence',
    `If {device} issues a time-stamp now, that time-stamp will not get a Yes when somebody verifies it. If its gate withholds the time-stamps instead, its customers get none.
Noticed at: {since}

{gap}

Please contact us at once, because evidence cannot be added to time-stamps that were already issued. You will hear when this is over.`,
  ),
  evidenceResumed: template(
    'The problem of a TSA has ended',
    `We told you of a problem with the audits or the evidence of {device}. The cause that we named has ended.
We observed it from {since} until {until}.

To learn whether a time-stamp is vouched for, run taactl cert get --token.`,
  ),
  tokensUnusable: template(
    'A TSA cannot be audited',
    `We requested time-stamps from {device} to audit its clock, and got none that we can use.
Outcome: {outcome}
Since: {since}
Audits with this outcome: {failures}

Its clock is vouched for only between two passed audits that are at most three intervals apart, with no unregistered key between them.
Please check the TSA, and tell us if its URL, our account or its certificate has changed. If it signs with a key that you do not know, stop it.
You will hear once a day while this goes on, and when it is over.`,
  ),
  tokensUsable: template(
    'A TSA can be audited again',
    `{device} has passed an audit again.
Earlier outcome: {outcome}
It lasted from {since} until {until}.
Audits with this outcome: {failures}

To learn whether a time-stamp of this period is vouched for, run taactl cert get --token.`,
  ),
};
