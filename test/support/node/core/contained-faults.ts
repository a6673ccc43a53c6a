import { ContainedFaults } from '#node/core/health/contained-faults.js';
import { monoNs } from '#base/time/types.js';

/** Collects the message of each job's first failure. */
export const faultsInto = (messages: string[]): ContainedFaults =>
  new ContainedFaults({ notify: ({ message }) => messages.push(message) }, () => monoNs(0n));

export function planted(): never {
  throw new TypeError('planted');
}
