/** Human-readable reasons and remedies for rejected responses of a time source. Programs use the names of the tests instead. */

import type { RejectionTest } from '../events.js';

interface Reason {
  readonly what: string;
  /** What to do about it, starting with a verb. */
  readonly remedy: string;
}

const ownServer = 'see to that server, or name another one';
const passes = 'wait: this passes by itself';
const notNtp = 'check address and port: something else may answer there';
const path = 'check the path to it, or name a nearer server';

export const refusalReasons: Readonly<Record<RejectionTest, Reason>> = {
  answered: {
    what: 'no answer',
    remedy:
      'check that it runs, that firewalls pass UDP both ways, that its rate limit allows the poll, and that it has any key as an AES-CMAC key',
  },
  wellFormed: { what: 'not an NTP answer', remedy: notNtp },
  originMatches: { what: 'answer to another question', remedy: notNtp },
  withinWindow: { what: 'came too late', remedy: path },
  versionKnown: { what: 'unknown NTP version', remedy: notNtp },
  modeServer: { what: 'not sent as a server', remedy: notNtp },
  authentic: {
    what: 'wrong authentication',
    remedy:
      'compare the key and its number with those of the server, where its type must be AES-CMAC and not MD5 or SHA',
  },
  notKissOfDeath: {
    what: 'server asks for fewer questions or none (kiss of death)',
    remedy: 'ask its operator whether this node may use it, and how often',
  },
  synchronised: { what: 'server not synchronised', remedy: ownServer },
  followsReference: {
    what: 'server has no reference and gives its own clock (local or orphan mode)',
    remedy: 'bring its reference back, or name another server',
  },
  notSmeared: {
    what: 'smeared or smoothed time, which is not UTC',
    remedy: 'name a server that does not smear, or switch its smearing off (chrony: smoothtime)',
  },
  stratumAllowed: {
    what: 'stratum not allowed',
    remedy: 'name a server that is nearer to UTC(NICT), or choose the profile that fits the line',
  },
  refidPlausible: {
    what: 'other reference than configured',
    remedy: 'find out what the server follows now; if that is right, correct "refid" of the source',
  },
  timestampsSet: { what: 'timestamps missing', remedy: ownServer },
  turnroundOrdered: { what: 'timestamps out of order', remedy: ownServer },
  turnroundShort: { what: 'server took too long', remedy: ownServer },
  delayNotNegative: { what: 'impossibly short round trip', remedy: ownServer },
  delayWithinMaximum: { what: 'round trip too long', remedy: path },
  rootDistanceSmall: { what: 'server too uncertain of its own time', remedy: ownServer },
  referenceTimeOrdered: { what: 'server synchronised in the future', remedy: ownServer },
  referenceTimeFresh: { what: 'server synchronised too long ago', remedy: ownServer },
  awayFromLeap: { what: 'too near to a leap second', remedy: passes },
  hostInWindow: { what: 'chronyd answered too late', remedy: 'see what keeps this host busy' },
  hostSynchronised: {
    what: 'chronyd not synchronised',
    remedy: 'see "chronyc sources"; after its start chronyd needs some time',
  },
  hostFollowsSource: {
    what: 'chronyd follows its own clock (local or orphan mode)',
    remedy: 'see "chronyc sources", and bring its reference back',
  },
  hostSourceSelected: { what: 'chronyd follows no source', remedy: 'see "chronyc sources"' },
  hostSourceReachable: {
    what: "chronyd's source not reachable",
    remedy: 'see "chronyc sources", and bring that source back',
  },
  hostUpdatedLately: {
    what: 'chronyd without an update for too long',
    remedy: 'see "chronyc sources", and bring its source back',
  },
  hostErrorStated: {
    what: "chronyd's reference clock states no error of its own",
    remedy:
      'add "delay" to its "refclock" line: twice the largest error of clock and cable, in seconds (delay 0.0001 for 50 µs)',
  },
  hostStratumAllowed: {
    what: "stratum of chronyd's source not allowed",
    remedy: 'see "chronyc sources": a source in local mode has a high stratum; bring its reference back',
  },
  hostDistanceSane: {
    what: 'chronyd has just started, or says what cannot be',
    remedy: 'see "chronyc tracking"',
  },
  hostDistanceSmall: { what: 'chronyd too uncertain of its time', remedy: 'see "chronyc tracking"' },
  hostAwayFromLeap: { what: 'too near to a leap second', remedy: passes },
  innovation: { what: 'too far from the expected time', remedy: 'compare it with the other sources' },
};

export function refusalText(test: RejectionTest): string {
  const { what, remedy } = refusalReasons[test];
  return `${what}; ${remedy}`;
}
