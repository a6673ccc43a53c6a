/** Recognises a plain clock: a device with no lease and no unit, such as a server that is no TSA but must prove its clock. */

import type { Client } from '../cluster-client/messages.js';

export const isPlainClock = ({
  policy,
  units,
  tokenAudit,
}: Pick<Client, 'policy' | 'units' | 'tokenAudit'>): boolean =>
  tokenAudit == null && policy?.leaseNs === 0n && units.length === 0;

/** The command that makes a plain clock of a device without units. */
export const plainClockCommand = (name: string): string => `taactl client set-policy ${name} --lease 0s`;
