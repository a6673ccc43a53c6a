/** The limits of the replicated state that a cluster approaches over the years, and how much of each is used. */

import { MAX_COVERED_DEVICES } from '#evidence/coverage/tree.js';
import {
  countOf,
  doubtCapUsage,
  MAX_CLOCK_DOUBTS_EACH,
  MAX_WITHOUT_ORDER,
  MAX_WRONG_TIME_DOUBTS_EACH,
} from '#evidence/doubts/caps.js';
import { MAX_MEMBERSHIP_VERSION } from '#evidence/members/membership.js';
import { MAX_FORMER_KEYS, MAX_PEOPLE, MAX_SUBSCRIBER_PEOPLE } from '#evidence/members/people.js';
import { MAX_ENTRIES } from '../entries/entry-rows.js';
import { MAX_DOCUMENTS } from '../entries/register-state.js';
import { RESERVED_FOR_INCIDENTS } from '../entries/register.js';
import { currentMembership } from '../members/members.js';
import { MAX_APPOINTMENTS } from '../members/people.js';
import { MAX_RETIRED_KEYS } from '../members/retired-keys.js';
import { MAX_CREDENTIALS, MAX_DEVICES, type State } from '../state.js';
import { MAX_PERSONAL_DATA } from '../subscribers/personal-data.js';
import { RESERVED_FOR_UPLOADS } from '../subscribers/reports.js';
import { MAX_SUBSCRIBERS } from '../subscribers/subscribers.js';
import type { CapName } from './texts.js';

export function capUsage(state: State): Readonly<Record<CapName, readonly [used: number, limit: number]>> {
  const { devices, people, register, doubts } = state;
  const { version } = currentMembership(state.members);
  const staff = people.known.filter(({ role }) => role !== 'subscriber').length;
  const doubtUsage = doubtCapUsage(doubts.doubts);
  const mostDoubts = (of: string): number =>
    Math.max(0, ...doubtUsage.filter(({ cause }) => cause === of).map(({ used }) => used));
  const openEntries = [...register.entries.values()].filter(({ closed }) => closed === null).length;
  return {
    devices: [devices.size, MAX_DEVICES],
    deviceKeys: [
      Math.max(0, ...Array.from(devices.values(), ({ device }) => device.credentials.length)),
      MAX_CREDENTIALS,
    ],
    publicDevices: [state.coverage?.devices.length ?? 0, MAX_COVERED_DEVICES],
    subscribers: [state.outbox.subscribers.size, MAX_SUBSCRIBERS],
    personalData: [register.names.kept.size, MAX_PERSONAL_DATA],
    staff: [staff, MAX_PEOPLE],
    subscriberPeople: [people.known.length - staff, MAX_SUBSCRIBER_PEOPLE],
    personKeys: [Math.max(0, ...people.known.map(({ formerKeys }) => formerKeys.length)), MAX_FORMER_KEYS],
    appointments: [people.appointments.length, MAX_APPOINTMENTS],
    retiredKeys: [state.spentKeys.size, MAX_RETIRED_KEYS],
    doubts: [countOf(doubts.doubts), MAX_WITHOUT_ORDER],
    clockDoubts: [mostDoubts('clockFault'), MAX_CLOCK_DOUBTS_EACH],
    deviceDoubts: [mostDoubts('wrongTime'), MAX_WRONG_TIME_DOUBTS_EACH],
    membershipChanges: [version, MAX_MEMBERSHIP_VERSION],
    openEntries: [openEntries, MAX_ENTRIES - RESERVED_FOR_INCIDENTS],
    documents: [register.documents.size, MAX_DOCUMENTS - RESERVED_FOR_UPLOADS],
  };
}
